package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

const alterForm = "ALTER TABLE `(\\w+)`\\.`(\\w+)` " +
	"(?:ADD INDEX (IF NOT EXISTS )?`(\\w+)` \\(([\\w`, ]+)\\)( IGNORED| INVISIBLE)?" +
	"|DROP INDEX (IF EXISTS )?`(\\w+)`|ALTER INDEX `(\\w+)` (?:NOT IGNORED|VISIBLE))" +
	"(?:, ALGORITHM=\\w+)?(?:, LOCK=NONE)?"

// The errors of ALTER TABLE.
const (
	errDuplicateIndex = 1061
	errNoIndex        = 1091
)

// alter adds, reveals or drops an index at once: under RSU on this node, otherwise on all.
func (s *Session) alter(words []string) error {
	r := s.relation(words[0], words[1])
	edit := group.IndexEdit{
		Table: words[0] + "." + words[1], Name: cmp.Or(words[3], words[7], words[8]),
		Columns: strings.NewReplacer("`", "", " ", "").Replace(words[4]), Hidden: words[5],
	}
	if r == nil {
		return protocol.Errorf(protocol.ErrNoTable, "Table '%s' doesn't exist", edit.Table)
	}
	switch exists := slices.Contains(r.indexNames(false), edit.Name); {
	case !s.Node.ServesData(false):
		return notReady()
	case exists && words[2] != "", !exists && words[6] != "":
		return nil
	case exists && edit.Columns != "":
		return protocol.Errorf(errDuplicateIndex, "Duplicate key name '%s'", edit.Name)
	case !exists && edit.Columns == "":
		return protocol.Errorf(errNoIndex, "Can't DROP INDEX `%s`; check that it exists", edit.Name)
	}
	if words[8] != "" {
		edit.Columns = r.columnsOf(edit.Name)
	}
	for _, n := range s.Node.Engine.Nodes {
		if n == s.Node || s.variables["wsrep_osu_method"] != "RSU" {
			n.EditIndex(edit)
		}
	}
	return nil
}

// columnsOf returns the columns of an index, separated by commas.
func (r *relation) columnsOf(index string) string {
	var columns []string
	for _, part := range r.keys {
		if part.name == index {
			columns = append(columns, part.column)
		}
	}
	return strings.Join(columns, ",")
}

// relations returns the tables as this node has them.
func (s *Session) relations() []*relation {
	out := slices.Clone(relations)
	for _, edit := range s.Node.IndexEdits {
		i := slices.IndexFunc(out, func(r *relation) bool { return r.schema+"."+r.name == edit.Table })
		out[i] = out[i].edited(edit)
	}
	return out
}

// relation returns the named table, or nil.
func (s *Session) relation(schema, name string) *relation {
	for _, r := range s.relations() {
		if r.schema == schema && r.name == name {
			return r
		}
	}
	return nil
}

func (r *relation) edited(edit group.IndexEdit) *relation {
	lines := slices.DeleteFunc(strings.Split(r.definition, "\n"), func(line string) bool {
		return strings.Contains(line, "KEY "+edit.Name+" (") || strings.HasPrefix(line, "CONSTRAINT "+edit.Name+" ")
	})
	if edit.Columns != "" {
		lines = append(lines, "KEY "+edit.Name+" ("+edit.Columns+")"+edit.Hidden)
	}
	out := *r
	out.definition, out.fields, out.keys, out.foreignKeys = strings.Join(lines, "\n"), nil, nil, nil
	out.parse()
	return &out
}
