package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

// toolCommand returns the command of pt-online-schema-change and the node that it names, or why the tool would refuse
// the change, or lose data. It creates a table from the text of SHOW CREATE TABLE, copies ranges of the key with INSERT
// IGNORE, matches columns by name, and follows the writes with triggers.
func (m *migration) toolCommand(ctx context.Context, r *Result, t *table, c *ddl.Change) (string, *model.Node, error) {
	clauses, err := toolClauses(r)
	before := t.now.Table
	err = cmp.Or(unfitKey(before, c.After), unfitChange(before, c, clauses), unfitColumns(before, c.After), m.unfitTable(ctx, r, t), err)
	if err != nil {
		return "", nil, err
	}
	writer, err := m.writer(ctx)
	if err != nil {
		return "", nil, err
	}
	target, err := toolTarget(writer, t.name)
	if err != nil {
		return "", nil, err
	}
	// In its default character set, the tool reads ??? for the values of an ENUM, and empties their rows.
	words := []string{"pt-online-schema-change", "--alter", clauses, "--charset", "utf8mb4", "--no-version-check"}
	if m.galera {
		// Each chunk is a write-set, and later commits wait for it.
		pace := []string{"--chunk-time", "0.1"}
		if most := m.least("wsrep_max_ws_rows"); most > 0 { // a table of up to four chunks is copied at once
			pace = []string{"--chunk-size", strconv.FormatInt(min(max(most/4, 1), 1000), 10)}
		}
		words = slices.Concat(words, []string{"--max-flow-ctl", "0"}, pace, []string{"--recursion-method", "none"})
	}
	line, err := shellLine(append(words, "--dry-run", target))
	return line, writer, err
}

// exactTypes are those of which a value comes back unchanged from its text. The tool skips rows between ranges of FLOAT.
var exactTypes = []string{"decimal", "char", "varchar", "binary", "varbinary", "date", "datetime", "uuid"}

func unfitKey(before, after *ddl.Table) error {
	old, key := rowKey(before), rowKey(after)
	if old == nil || key == nil || !slices.Equal(old.Parts, key.Parts) {
		return errors.New("it needs a primary key that stays the same")
	}
	for _, p := range old.Parts {
		if c := before.Column(p.Column); !integer(c) && !slices.Contains(exactTypes, c.Type) {
			return fmt.Errorf("it can skip rows, or fail, with a key of the type %s", strings.ToUpper(c.Type))
		}
	}
	return nil
}

func unfitChange(before *ddl.Table, c *ddl.Change, clauses string) error {
	risky := func(is func(ddl.Risk) bool) bool { return slices.ContainsFunc(c.Risks, is) }
	sameForeign := func(a, b ddl.ForeignKey) bool { return a.Name == b.Name }
	renames := lacksColumn(before, c.After) && lacksColumn(c.After, before)
	switch {
	case before.Engine != innoDB || before.Versioned || c.After.Versioned:
		return errors.New("it needs an InnoDB table without system versioning")
	case risky(func(r ddl.Risk) bool { return r.Kind == ddl.Duplicates || r.Kind == ddl.Orphans }):
		return errors.New("it silently drops rows that break the new constraint")
	case risky(func(r ddl.Risk) bool { return r.Kind == ddl.Narrowing && !integer(r.To) }): // it stops at a number out of range
		return errors.New("it cuts a value that does not fit the new type, if one is written before it starts")
	case before.Name != c.After.Name || renames || reusesName(clauses, c.After):
		return errors.New("it can lose what is renamed or replaced; do that in a statement of its own")
	case !slices.EqualFunc(before.Foreign, c.After.Foreign, sameForeign):
		return errors.New("it renames foreign keys; add or drop them in a statement of its own")
	}
	return nil
}

var (
	dropClause   = lazy.Regexp(`(?i)\bdrop\b(?: column\b)?(?: if exists\b)? ?(` + identifier + `)`)
	changeClause = lazy.Regexp(`(?i)\bchange\b(?: column\b)?(?: if exists\b)? ?(` + identifier + `) ?(` + identifier + `)`)
)

// reusesName reports whether a column's name may stand for another column afterwards. Two definitions do not show that.
func reusesName(clauses string, after *ddl.Table) bool {
	clauses = sqltext.MaskLiterals(clauses)
	column := func(word string) *ddl.Column { return after.Column(strings.Trim(word, "`")) }
	dropped := func(m []string) bool { return column(m[1]) != nil }
	renamed := func(m []string) bool { return column(m[1]) != column(m[2]) }
	return slices.ContainsFunc(dropClause().FindAllStringSubmatch(clauses, -1), dropped) ||
		slices.ContainsFunc(changeClause().FindAllStringSubmatch(clauses, -1), renamed)
}

func unfitColumns(before, after *ddl.Table) error {
	for _, c := range slices.Concat(before.Columns, after.Columns) {
		values := slices.Concat(c.Values, c.Default, c.Generated, c.Check)
		text := strings.ToLower(strings.Join(values, " "))
		old := before.Column(c.Name)
		switch {
		case strings.Contains(text, "?"): // SHOW CREATE TABLE prints that for a character of four bytes
			return fmt.Errorf("the definition of %s shows a ?, which may be an emoji: it would lose those values", c.Name)
		case strings.Contains(c.Name, "`") || strings.Contains(text+strings.ToLower(c.Comment), "generated"):
			return fmt.Errorf("it can misread the definition of %s, and leave its values out", c.Name)
		case old != nil && (old.Generated == nil) != (c.Generated == nil):
			return fmt.Errorf("it does not copy %s, which is generated before or after", c.Name)
		case old == nil && (c.AutoIncrement || needsValue(&c)):
			return errors.New("it needs a DEFAULT for a new column that is NOT NULL")
		}
	}
	return nil
}

func needsValue(c *ddl.Column) bool { return !c.Nullable && c.Default == nil && c.Generated == nil }

func (m *migration) unfitTable(ctx context.Context, r *Result, t *table) error {
	if children := m.children(ctx, r, t); len(children) > 0 {
		return fmt.Errorf("a foreign key of %s refers to the table, and would have to be rebuilt", children[0].Child)
	}
	for _, name := range slices.Concat(ddl.Variables, []string{"time_zone"}) {
		if !strings.EqualFold(m.value(name), m.defaults.Variables[name]) {
			return fmt.Errorf("its session would not have the %s that the file sets", name)
		}
	}
	return m.withoutTriggers(ctx, t)
}

const qualified = identifier + `(?:\.` + identifier + `)?`

var (
	alterClauses = lazy.Regexp(`(?i)^alter (?:online )?table (?:if exists )?` + qualified + ` (.+)$`)
	createIndex  = lazy.Regexp(`(?i)^create ((?:\w+ )?index ` + identifier + `) on ` + qualified + ` ?(\(.+\))$`)
	// The tool reads these clauses itself, and refuses or misreads them.
	toolMisreads = lazy.Regexp(`(?i)\b(rename|unique|drop primary key)\b|/\*`)
	// It does not find a table with other characters in its name.
	toolName = lazy.Regexp(`^[\w $-]+$`)
)

func toolClauses(r *Result) (string, error) {
	var clauses string
	switch {
	case r.Kind == ddl.OptimizeTable:
		clauses = "ENGINE=InnoDB"
	case alterClauses().MatchString(r.SQL):
		clauses = alterClauses().ReplaceAllString(r.SQL, "$1")
	case createIndex().MatchString(r.SQL):
		clauses = createIndex().ReplaceAllString(r.SQL, "ADD $1 $2")
	}
	misread := toolMisreads().MatchString(sqltext.MaskLiterals(clauses))
	if clauses == "" || misread || sqltext.HideSecrets(clauses) != clauses {
		return "", errNoCommand
	}
	return clauses, nil
}

// toolTarget returns the tool's name for a table on a node. Its driver goes to the local socket for localhost and for
// a bare IPv6 address, and to the host of ~/.my.cnf for none: each may be another server.
func toolTarget(n *model.Node, name ddl.Name) (string, error) {
	switch {
	case n.Pod != nil || n.Elsewhere > 0:
		return "", fmt.Errorf("it must reach %s, and no address is known that always leads there", n.Name)
	case !toolName().MatchString(name.Schema+name.Table) || strings.ContainsAny(n.Address, ",;="):
		return "", errNoCommand
	}
	table := ",D=" + name.Schema + ",t=" + name.Table
	host, port, err := net.SplitHostPort(n.Address)
	switch {
	case err != nil:
		return "h=localhost,S=" + n.Address + table, nil //nolint:nilerr // it is a socket
	case host == "localhost":
		host = "127.0.0.1"
	case strings.Contains(host, ":"):
		host = "[" + host + "]"
	}
	return "h=" + host + ",P=" + port + table, nil
}
