package schema

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// defined reads an index from "name [unique|hidden|KIND]... part,part", where a part is z, z:10, -z (descending) or =expression.
func defined(text string) *Index {
	words := strings.Fields(text)
	x := &Index{Name: words[0], Kind: "BTREE", Unique: slices.Contains(words, "unique"), Hidden: slices.Contains(words, "hidden")}
	if len(words) > 2 && words[1] == strings.ToUpper(words[1]) {
		x.Kind = words[1]
	}
	for part := range strings.SplitSeq(words[len(words)-1], ",") {
		var p Part
		part, p.Descending = strings.CutPrefix(part, "-")
		part, length, _ := strings.Cut(part, ":")
		p.Prefix, _ = strconv.ParseInt(length, 10, 64)
		p.Column, p.Expr, _ = strings.Cut(part, "=")
		x.Parts = append(x.Parts, p)
	}
	return x
}

func TestOnlyAnIndexThatAnotherReplacesIsRedundant(t *testing.T) {
	for indexes, want := range map[string]string{
		"a z:10; b z":                          "a<b",
		"a z:10; b z:20; c z":                  "a<c b<c",
		"a z:10,y; b z":                        "",
		"a z:10,y; b z,y":                      "a<b",
		"a unique z:10; b z":                   "",
		"a unique z:10; b unique z":            "",
		"a z:10; b unique z":                   "a<b",
		"a unique z,y; b unique y,z":           "",
		"a z; b unique z":                      "a<b",
		"b unique z; a unique z":               "a<b", // the first stands in for the primary key
		"a unique z; PRIMARY unique z":         "a<PRIMARY",
		"c z; b z; a z":                        "c<a b<a",
		"a z,y; b z,-y":                        "",
		"a -z; b -z,y":                         "a<b",
		"a hidden z; b z":                      "a<b",
		"a z; b hidden z,y":                    "",
		"a =lower(z); b =upper(z)":             "",
		"a =lower(z); b =lower(z),y":           "a<b",
		"a FULLTEXT z,y; b FULLTEXT y,z":       "b<a",
		"a FULLTEXT z; b FULLTEXT z,y; c z":    "",
		"a SPATIAL g:32; b SPATIAL g:32":       "b<a",
		"a HASH z; b HASH z,y; c z":            "",
		"a HASH unique z; b z:10":              "",
		"a HASH unique z; b HASH unique z":     "b<a",
		"a unique z; b unique hidden z; c z,y": "b<a",
	} {
		var of Table
		for text := range strings.SplitSeq(indexes, ";") {
			of.Indexes = append(of.Indexes, defined(text))
		}
		var got []string
		for _, x := range of.Indexes {
			if other := of.coveringIndex(x); other != nil {
				got = append(got, x.Name+"<"+other.Name)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v, not %q", indexes, got, want)
		}
	}
}

func acts(onDelete, onUpdate string) func(*Table) {
	return func(t *Table) {
		name := "fk" + strconv.Itoa(len(t.Foreign))
		t.Foreign = append(t.Foreign, &ForeignKey{name, []string{"n"}, "shop", "parent", []string{"id"}, onDelete, onUpdate})
	}
}

func TestOnlyWhatCanChangeChildRowsIsACascade(t *testing.T) {
	empty := func(t *Table) { t.Rows, t.Data = model.N(0), model.N(16<<10) }
	natural, generated, deletes := table("parent"), table("parent", counts("int(11)", 5)), acts("CASCADE", "RESTRICT")
	for name, c := range map[string]struct {
		parent, child *Table
		want          bool
	}{
		"restricted":             {natural, table("c", acts("RESTRICT", "NO ACTION")), false},
		"deletes":                {generated, table("c", deletes), true},
		"set null":               {generated, table("c", acts("SET NULL", "RESTRICT")), true},
		"updates of a given key": {natural, table("c", acts("RESTRICT", "CASCADE")), true},
		"updates of an ID":       {generated, table("c", acts("RESTRICT", "CASCADE")), false},
		"an empty child":         {natural, table("c", deletes, empty), false},
		"a drained queue":        {natural, table("c", deletes, empty, func(t *Table) { t.Written = 9 }), true},
		"no estimate":            {natural, table("c", deletes, empty, func(t *Table) { t.Rows = model.Num{} }), true},
	} {
		if got := judged(nil, c.parent, c.child); slices.Contains(got, "cascades shop.c.fk0") != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func foundIn(rule string, tables ...*Table) []model.Finding {
	found := Run(&Scope{Schema: Schema{Name: "shop", Tables: tables}})
	return slices.DeleteFunc(found, func(f model.Finding) bool { return f.Rule != rule })
}

func TestADuplicateForeignKeyIsDroppedOnlyIfItActsAlike(t *testing.T) {
	c := table("c", acts("RESTRICT", "RESTRICT"), acts("NO ACTION", "RESTRICT"), acts("CASCADE", "RESTRICT"), acts("", ""))
	var got []bool
	for _, f := range foundIn("duplicate-foreign-key", table("parent"), c) {
		got = append(got, f.SQL != "")
	}
	if !slices.Equal(got, []bool{true, false, false}) {
		t.Errorf("with a statement: %v", got)
	}
}

func TestAnIndexThatAChildNeedsIsNotUnused(t *testing.T) {
	refers := func(t *Table) { child(t); t.Foreign[0].Referred = []string{"n"} }
	got := judged(nil, table("parent", indexed("kn", "n"), unread), table("c", refers))
	if !slices.Equal(got, []string{"parent-not-unique shop.c.fk"}) {
		t.Errorf("found %v", got)
	}
}

func TestAnIndexThatReplacesAUsedOneIsNotUnused(t *testing.T) {
	got := judged(nil, table("t", indexed("long", "n", "id"), unread, indexed("short", "n")))
	if !slices.Equal(got, []string{"duplicate-index shop.t.short"}) {
		t.Errorf("found %v", got)
	}
}

func TestAConversionSaysWhatItChangesAndIsNotOfferedIfItFails(t *testing.T) {
	latin := func(kind string) func(*Table) {
		return func(t *Table) {
			t.Columns[1] = Column{Name: "n", Type: kind, Charset: "latin1", Collation: "latin1_swedish_ci"}
		}
	}
	for kind, becomes := range map[string]string{"tinytext": " TEXT", "text": " MEDIUMTEXT", "mediumtext": " LONGTEXT"} {
		if f := foundIn("narrow-text", table("t", latin(kind)))[0]; f.SQL == "" || !strings.Contains(f.Do[1], becomes) {
			t.Errorf("%s: %+v", kind, f)
		}
	}
	if f := foundIn("narrow-text", table("t", latin("varchar(768)"), indexed("k", "n")))[0]; f.SQL == "" || len(f.Do) != 1 {
		t.Errorf("an index that just fits: %+v", f)
	}
	for name, of := range map[string]*Table{
		"row": table("t", latin("varchar(20000)")), "index": table("t", latin("varchar(769)"), indexed("k", "n")),
		"foreign key": table("t", latin("char(2)"), child),
	} {
		if f := foundIn("narrow-text", of)[0]; f.SQL != "" {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
