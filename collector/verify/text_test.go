package verify

import (
	"fmt"
	"strings"
	"testing"
)

func TestEveryTableThatDiffersIsNamed(t *testing.T) {
	const tables = 3 * maxSectionLines
	r := &Result{}
	for i := range tables {
		r.Tables = append(r.Tables, Table{
			Name: fmt.Sprintf("rows.t%03d", i), Verdict: Different, Differing: 2, Examples: []Row{{Key: "id = 1"}, {Key: "id = 2"}},
		})
		name := fmt.Sprintf("columns.t%03d", i)
		r.Schema = append(r.Schema, Difference{Table: name, What: "column a"}, Difference{Table: name, What: "column b"})
	}
	text := Text("shop", "critical", r)
	for i := range tables {
		if !strings.Contains(text, r.Tables[i].Name) || !strings.Contains(text, r.Schema[2*i].Table) {
			t.Fatalf("table %d is not named", i)
		}
	}
	if examples := strings.Count(text, "id = "); examples != maxSectionLines {
		t.Errorf("%d examples", examples)
	}
}
