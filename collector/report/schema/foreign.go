package schema

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Cascades is the ID of the check for foreign keys that change child rows.
const Cascades = "cascades"

var foreignChecks = []scan{
	{
		Kind: check.Kind{
			ID: "parent-missing", Name: "Foreign keys without a parent in their database", Level: model.LevelWarning,
			Why: "Every INSERT into the child fails, or goes unchecked where foreign_key_checks is off. Appliers on other nodes may then stop.",
		},
		Find: perKey(parentMissing),
	},
	{
		Kind: check.Kind{
			ID: "parent-not-unique", Name: "Foreign keys to non-unique columns in their database", Level: model.LevelWarning,
			Why: "Galera certifies rows by their unique keys. It misses conflicts between changes to such parents and their children, and nodes can diverge.",
		},
		Find: perKey(parentNotUnique),
	},
	{
		Kind: check.Kind{
			ID: "key-types", Name: "Foreign keys to columns of another type in their database", Level: model.LevelNotice,
			Why: "Each check has to convert values, joins cannot use the index, and one side runs out of IDs before the other.",
		},
		Find: perKey(keyTypes),
	},
	{
		Kind: check.Kind{
			ID: "duplicate-foreign-key", Name: "Duplicate foreign keys", Level: model.LevelNotice,
			Why: "Every write to the child or the parent is checked twice, on every node.",
		},
		Find: perKey(duplicateKey),
	},
	{
		Kind: check.Kind{
			ID: Cascades, Name: "Foreign keys that cascade", Level: model.LevelNotice, ClusterOnly: true,
			Why: "Deleting or changing one parent can change any number of children on every node. All of these lock rows, conflict with writes on other nodes, " +
				"and are not in the binary log for replicas to see.",
		},
		Find: perKey(cascades),
	},
}

// perKey applies a check to each foreign key.
func perKey(look func(*indexedScope, *Table, *ForeignKey) *fault) func(*indexedScope) []fault {
	return perTable(func(s *indexedScope, t *Table) []fault {
		var out []fault
		for _, k := range t.Foreign {
			if f := look(s, t, k); f != nil {
				f.Object = t.Name + "." + k.Name
				out = append(out, *f)
			}
		}
		return out
	})
}

// parent returns the referenced table, or nil if it is missing or in another schema.
func (s *indexedScope) parent(k *ForeignKey) *Table {
	if !strings.EqualFold(k.Schema, s.Name) {
		return nil
	}
	return s.table(k.Parent)
}

// String returns the key as: customer_id -> customers (id).
func (k *ForeignKey) String() string {
	return strings.Join(k.Columns, ", ") + " -> " + k.Parent + " (" + strings.Join(k.Referred, ", ") + ")"
}

func parentMissing(s *indexedScope, t *Table, k *ForeignKey) *fault {
	if s.Hidden || !strings.EqualFold(k.Schema, s.Name) || s.table(k.Parent) != nil {
		return nil
	}
	return &fault{
		Title:    s.qualified(t.Name) + " refers to " + k.Parent + ", which does not exist",
		Evidence: []model.Evidence{check.Fact(s.Node, k.Name, k.String())},
		Do:       []string{"Create the parent again, or drop the foreign key."},
		SQL:      s.alter(t, "DROP FOREIGN KEY "+quote.Name(k.Name)), Cost: "It is quick.",
	}
}

func parentNotUnique(s *indexedScope, t *Table, k *ForeignKey) *fault {
	p := s.parent(k)
	if p == nil || slices.ContainsFunc(p.Indexes, func(x *Index) bool { return x.Unique && x.covers(k.Referred, true) }) {
		return nil
	}
	return &fault{
		Title:    s.qualified(t.Name) + " refers to " + p.Name + " through columns that are not unique",
		Evidence: []model.Evidence{check.Fact(s.Node, k.Name, k.String())},
		Do:       []string{"Make them unique in " + p.Name + ", or refer to its primary key."},
		SQL:      s.alter(p, "ADD UNIQUE ("+quotedAll(k.Referred)+")"), Cost: "It reads the whole table, and fails if there are duplicates.",
	}
}

// covers reports whether the index starts with these columns, in any order. With whole, it must have no others.
func (x *Index) covers(columns []string, whole bool) bool {
	if len(x.Parts) < len(columns) || whole && len(x.Parts) != len(columns) {
		return false
	}
	for _, p := range x.Parts[:len(columns)] {
		if p.Prefix > 0 || !slices.ContainsFunc(columns, func(c string) bool { return strings.EqualFold(c, p.Column) }) {
			return false
		}
	}
	return true
}

func keyTypes(s *indexedScope, t *Table, k *ForeignKey) *fault {
	p := s.parent(k)
	if p == nil {
		return nil
	}
	for i, name := range k.Columns {
		if i >= len(k.Referred) {
			return nil
		}
		child, parent := t.column(name), p.column(k.Referred[i])
		if child == nil || parent == nil || comparableType(child) == comparableType(parent) {
			continue
		}
		return &fault{
			Title:    s.qualified(t.Name) + "." + child.Name + " and " + p.Name + "." + parent.Name + " have different types",
			Evidence: []model.Evidence{check.Fact(s.Node, t.Name+"."+child.Name, comparableType(child)), check.Fact(s.Node, p.Name+"."+parent.Name, comparableType(parent))},
			Do:       []string{"Give both the same type and collation: drop the foreign key, change the smaller column, and add the key again."},
		}
	}
	return nil
}

// comparableType returns a column's type and collation without display width or string length.
func comparableType(c *Column) string {
	kind := strings.ToLower(c.Type)
	if c.Collation != "" {
		kind, _, _ = strings.Cut(kind, "(")
		return kind + " " + c.Collation
	}
	return withoutDisplayWidth(kind)
}

// withoutDisplayWidth strips the display width of integer types, which newer MySQL versions omit.
func withoutDisplayWidth(kind string) string {
	if open, rest, cut := strings.Cut(kind, "("); cut && (strings.HasSuffix(open, "int") || open == "year") {
		_, after, _ := strings.Cut(rest, ")")
		return open + after
	}
	return kind
}

// cascading reports whether a referential action modifies child rows.
func cascading(rule string) bool {
	return strings.EqualFold(rule, "CASCADE") || strings.EqualFold(rule, "SET NULL")
}

// keyChanges reports whether the columns that a foreign key refers to may be updated. Generated IDs are not.
func (s *indexedScope) keyChanges(k *ForeignKey) bool {
	p := s.parent(k)
	return p == nil || slices.ContainsFunc(k.Referred, func(name string) bool { c := p.column(name); return c == nil || !c.AutoIncrement })
}

func cascades(s *indexedScope, t *Table, k *ForeignKey) *fault {
	deletes, updates := cascading(k.OnDelete), cascading(k.OnUpdate) && s.keyChanges(k)
	if t.Empty() || (!deletes && !updates) {
		return nil
	}
	f := &fault{
		Title:    "Deletes from " + k.Parent + " cascade to " + s.qualified(t.Name),
		Evidence: append(k.facts(s.Node), check.Fact(s.Node, "est. rows of "+t.Name, t.Rows.Text())),
		Do:       []string{"Where one parent can have many children, delete those first, in small transactions."},
	}
	if !deletes {
		f.Title = "Updates of " + k.Parent + " (" + strings.Join(k.Referred, ", ") + ") cascade to " + s.qualified(t.Name)
		f.Do = []string{"Where one parent can have many children, do not change its key."}
	}
	return f
}

func (k *ForeignKey) facts(node string) []model.Evidence {
	return []model.Evidence{
		check.Fact(node, k.Name, k.String()), check.Fact(node, "on delete", k.OnDelete), check.Fact(node, "on update", k.OnUpdate),
	}
}

// sameLink reports whether two foreign keys join the same columns to the same parent.
func (k *ForeignKey) sameLink(other *ForeignKey) bool {
	return k.Schema == other.Schema && k.Parent == other.Parent &&
		slices.EqualFunc(k.Columns, other.Columns, strings.EqualFold) && slices.EqualFunc(k.Referred, other.Referred, strings.EqualFold)
}

// sameActions reports whether two foreign keys are known to act alike. To InnoDB, NO ACTION is RESTRICT.
func (k *ForeignKey) sameActions(other *ForeignKey) bool {
	same := func(a, b string) bool { return a != "" && b != "" && (a == b || (!cascading(a) && !cascading(b))) }
	return same(k.OnDelete, other.OnDelete) && same(k.OnUpdate, other.OnUpdate)
}

// duplicateKey finds a foreign key that repeats one with an earlier name.
func duplicateKey(s *indexedScope, t *Table, k *ForeignKey) *fault {
	var twin *ForeignKey
	for _, other := range t.Foreign {
		if other.Name < k.Name && other.sameLink(k) && (twin == nil || !twin.sameActions(k)) {
			twin = other
		}
	}
	if twin == nil {
		return nil
	}
	f := &fault{
		Title:    "Foreign key " + k.Name + " of " + s.qualified(t.Name) + " repeats " + twin.Name,
		Evidence: append(k.facts(s.Node), twin.facts(s.Node)...),
		Do:       []string{"Their actions differ, and only one of them takes effect. Decide which is meant, and drop the other."},
	}
	if twin.sameActions(k) {
		f.Do = []string{"Drop it, unless migrations name it."}
		f.SQL, f.Cost = s.alter(t, "DROP FOREIGN KEY "+quote.Name(k.Name)), "It is quick."
	}
	return f
}
