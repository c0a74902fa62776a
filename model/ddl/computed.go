package ddl

import "slices"

// Input is something besides the row on which a value depends.
type Input uint8

// The inputs.
const (
	Chance        Input = iota + 1 // random numbers, sequences, or the session
	Microseconds                   // of the clock
	TimeZone                       // of the session
	RowOrder                       // in which the table is stored
	OtherFunction                  // not known to depend only on its arguments
)

// Computed is a column whose values in the existing rows the server works out during a change.
type Computed struct {
	Column string
	From   Input
}

var (
	chanceWords = []string{
		"@", "uuid", "uuid_short", "uuid_v4", "uuid_v7", "sys_guid", "rand", "random_bytes", "sysdate", "next", "nextval",
		"user", "current_user", "session_user", "system_user", "connection_id",
	}
	localClockWords = []string{currentTime, "now", "localtime", "localtimestamp", "curdate", "current_date", "curtime", "current_time"}
	utcClockWords   = []string{"utc_timestamp", "utc_date", "utc_time"}
	pureWords       = []string{
		"null", "true", "false", "json_array", "json_object", "concat", "lower", "upper", "coalesce", "ifnull", "point",
		"interval", "second", "minute", "hour", "day", "week", "month", "year",
	}
)

func (e *edit) computed() (all []Computed) {
	for _, c := range e.after.Columns {
		var from Input
		switch old := e.before.Column(e.oldName(c.Name)); {
		case old == nil:
			from = e.inputOfNew(&c)
		case c.AutoIncrement && !old.AutoIncrement: // it numbers the rows that have 0 or NULL
			from = RowOrder
		case c.inUTC() != old.inUTC():
			from = TimeZone
		}
		if from != 0 {
			all = append(all, Computed{c.Name, from})
		}
	}
	return all
}

// inUTC reports whether values are converted from and to the session's time zone.
func (c *Column) inUTC() bool { return c.Type == "timestamp" }

func (e *edit) inputOfNew(c *Column) Input {
	readsTimestamp := slices.ContainsFunc(e.after.Columns, func(other Column) bool {
		return other.inUTC() && (c.Default.mentions(other.Name) || (c.Stored && c.Generated.mentions(other.Name)))
	})
	switch from := c.inputOfDefault(c.Default.functions(e.after)); {
	case c.AutoIncrement:
		return RowOrder
	case from == 0 && readsTimestamp:
		return TimeZone
	default:
		return from
	}
}

func (c *Column) inputOfDefault(functions Expression) Input {
	calls := func(words []string) bool { return slices.ContainsFunc(words, functions.mentions) }
	known := slices.Concat(localClockWords, utcClockWords, pureWords)
	clock := calls(localClockWords) || calls(utcClockWords)
	switch {
	case c.Default == nil:
	case calls(chanceWords):
		return Chance
	case slices.ContainsFunc(functions, func(word string) bool { return !among(word, known...) }), clock && c.class() != timeClass:
		return OtherFunction
	case clock && c.Length > 0:
		return Microseconds
	case calls(localClockWords) != c.inUTC(): // NOW() in a TIMESTAMP is converted there and back
		return TimeZone
	}
	return 0
}

// functions returns the words that are neither constants nor columns of the table, and the @ of variables.
func (e Expression) functions(t *Table) (words Expression) {
	if len(e) == 1 && e[0] != currentTime {
		return nil // a constant, which may look like a name: b1
	}
	for i, word := range e {
		called := i+1 < len(e) && e[i+1] == "("
		if word == "@" || (isName(word) && (called || t.Column(word) == nil)) {
			words = append(words, word)
		}
	}
	return words
}
