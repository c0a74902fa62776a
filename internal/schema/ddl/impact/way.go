package impact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/sqltext"
)

// advise finds a way around the stall of an ALTER.
func (m *migration) advise(ctx context.Context, r *Result, t *table, c *ddl.Change) {
	if r.Index != nil {
		r.Way, r.Advice = NodeByNode, "node by node, while the others take the writes"
		r.Command, _ = shellLine(slices.Concat([]string{"galeratop", "ddl", "--run", "-e", r.Index.SQL()}, m.Target))
		return
	}
	if !c.Rebuilds && len(c.Builds) == 0 {
		return
	}
	command, err := m.toolCommand(r, t.name)
	if err := cmp.Or(unfitChange(t.now.Table, c), m.unfitTable(ctx, r, t), err); err != nil {
		r.Way = QuietTime
		r.Advice = model.Printable("at a time when writes can wait. pt-online-schema-change is not advised: "+err.Error(), 500)
		return
	}
	r.Way, r.Command = OnlineTool, command
	r.Advice = fmt.Sprintf("copy it in small steps, which needs %s of disk space. Run this, then again with --execute for --dry-run",
		phrase.Bytes(t.now.DataBytes+t.now.IndexBytes))
	if len(t.now.Foreign) > 0 {
		r.Advice += ". The tool renames the table's foreign keys"
	}
}

// unfitChange returns why pt-online-schema-change would refuse a change, or lose data: it copies with INSERT IGNORE, and
// matches columns by name.
func unfitChange(before *ddl.Table, c *ddl.Change) error {
	old, key := rowKey(before), rowKey(c.After)
	switch {
	case old == nil || key == nil || !slices.Equal(old.Parts, key.Parts):
		return errors.New("it needs a primary key that stays the same")
	case before.Engine != innoDB || before.Versioned || c.After.Versioned:
		return errors.New("it needs an InnoDB table without system versioning")
	case slices.ContainsFunc(c.Risks, func(r ddl.Risk) bool { return r.Kind == ddl.Duplicates || r.Kind == ddl.Orphans }):
		return errors.New("it silently drops rows that break the new constraint")
	case before.Name != c.After.Name || (lacksColumn(before, c.After) && lacksColumn(c.After, before)):
		return errors.New("it can lose what is renamed; rename in a statement of its own")
	case slices.ContainsFunc(before.Foreign, func(k ddl.ForeignKey) bool { return !hasForeign(c.After, k) }):
		return errors.New("it renames foreign keys; drop them in a statement of its own")
	case slices.ContainsFunc(c.After.Columns, func(col ddl.Column) bool { return before.Column(col.Name) == nil && needsValue(&col) }):
		return errors.New("it needs a DEFAULT for a new column that is NOT NULL")
	}
	return nil
}

func needsValue(c *ddl.Column) bool { return !c.Nullable && c.Default == nil && c.Generated == nil }

func (m *migration) unfitTable(ctx context.Context, r *Result, t *table) error {
	if children := m.children(ctx, r, t); len(children) > 0 {
		return fmt.Errorf("a foreign key of %s refers to the table, and would have to be rebuilt", children[0].Child)
	}
	return m.withoutTriggers(ctx, t)
}

const qualified = identifier + `(?:\.` + identifier + `)?`

var (
	alterClauses = regexp.MustCompile(`(?i)^alter (?:online )?table (?:if exists )?` + qualified + ` (.+)$`)
	createIndex  = regexp.MustCompile(`(?i)^create ((?:\w+ )?index ` + identifier + `) on ` + qualified + ` ?(\(.+\))$`)
	// The tool reads these clauses itself, and refuses or misreads them.
	toolMisreads = regexp.MustCompile(`(?i)\b(rename|unique|drop primary key)\b|/\*`)
	shellWord    = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

	errNoCommand = errors.New("this statement cannot be passed to it safely")
)

func (m *migration) toolCommand(r *Result, name ddl.Name) (string, error) {
	var clauses string
	switch {
	case r.Kind == ddl.OptimizeTable:
		clauses = "ENGINE=InnoDB"
	case alterClauses.MatchString(r.SQL):
		clauses = alterClauses.ReplaceAllString(r.SQL, "$1")
	case createIndex.MatchString(r.SQL):
		clauses = createIndex.ReplaceAllString(r.SQL, "ADD $1 $2")
	}
	unsafe := toolMisreads.MatchString(sqltext.MaskLiterals(clauses)) || sqltext.HideSecrets(clauses) != clauses
	if clauses == "" || unsafe || strings.ContainsAny(name.Schema+name.Table, ",=.\\`") {
		return "", errNoCommand
	}
	server := "S=" + m.nodes[0].Address
	if host, port, err := net.SplitHostPort(m.nodes[0].Address); err == nil {
		server = "h=" + host + ",P=" + port
	}
	words := []string{"pt-online-schema-change", "--alter", clauses, "--no-version-check"}
	if m.galera {
		// Each chunk is a write-set, and later commits wait for it.
		words = append(words, "--max-flow-ctl", "0", "--chunk-time", "0.1", "--recursion-method", "none")
	}
	return shellLine(append(words, "--dry-run", server+",D="+name.Schema+",t="+name.Table))
}

// shellLine quotes a command. It refuses one that could not be shown as it is.
func shellLine(words []string) (string, error) {
	for i, w := range words {
		if !shellWord.MatchString(w) {
			words[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	line := strings.Join(words, " ")
	if model.Printable(line, 0) != line {
		return "", errNoCommand
	}
	return line, nil
}
