package scrub

import (
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

// forms are the patterns of common errors. % stands for quoted names or values, and # for a number.
var forms = []string{
	`Access denied for user %( to database %| \(using password: (YES|NO)\))?`,
	`(SELECT|INSERT|UPDATE|DELETE|CREATE|ALTER|DROP|execute) command denied to user % for (table|routine) %`,
	`(Unknown (database|table|system variable) %|Unknown column % in %|No database selected)`,
	`Table % (doesn't exist( in engine)?|already exists|is read only|is marked as crashed and should be repaired)`,
	`The table % is full`,
	`Duplicate entry % for key %`,
	`(Column % cannot be null|Field % doesn't have a default value)`,
	`(Data too long|Data truncated|Out of range value) for column % at row #`,
	`Incorrect (date|datetime|time|integer|decimal|double|string) value: % for column % at row #`,
	`Column count doesn't match value count at row #`,
	`(Deadlock found when trying to get lock|Lock wait timeout exceeded); try restarting transaction`,
	`Record has changed since last read in table %(; try restarting transaction)?`,
	`Query execution was interrupted( \(max_statement_time exceeded\))?`,
	`The (MariaDB|MySQL) server is running with the --(super-)?read-only option so it cannot execute this statement`,
	`WSREP has not yet prepared node for application use`,
	`The user specified as a definer \(%\) does not exist`,
	`User % has exceeded the % resource \(current value: #\)`,
	`Can't create more than max_prepared_stmt_count statements \(current value: #\)`,
	`Can't create/write to file % \(Errcode: # %\)`,
	`Got a packet bigger than % bytes`,
	`(Index for table % is corrupt|Incorrect key file for table %); try to repair it`,
	`Out of sort memory, consider increasing server sort buffer size`,
	`Multi-statement transaction required more than % bytes of storage` +
		`(\.|; increase this (mysqld|mariadbd) variable and try again)`,
	`Column count of mysql\.\w+ is wrong\. Expected #, found #\. Created with (MariaDB|MySQL) #, now running #\. ` +
		`Please use (mariadb-|mysql_)upgrade to fix this error\.?`,
}

const inQuotes = "(?:'[^']*'|`[^`]*`|\"[^\"]*\")"

var (
	blanks = strings.NewReplacer("%", inQuotes+"(?:[.@]"+inQuotes+")*", "#", `\d+`)
	known  = lazy.Regexp("^(?:" + blanks.Replace(strings.Join(forms, "|")) + ")$")
)

// Known reports whether all words of an error message outside its quotes are known to be the server's. The error
// number does not tell: a trigger or routine can SIGNAL any text with any number.
func Known(message string) bool { return known().MatchString(message) }
