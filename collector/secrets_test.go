package collector

import (
	"database/sql/driver"
	"encoding/json"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// rowWith returns a row with the statement in every column that holds SQL.
func rowWith(columns []string, statement string) db.Row {
	row := make(db.Row, len(columns))
	for i, name := range columns {
		row[i] = driver.Value([]byte("1"))
		switch strings.ToUpper(name) {
		case "INFO", "SQL_TEXT", "QUERY_SAMPLE_TEXT":
			row[i] = []byte(statement)
		}
	}
	return row
}

func TestNoSecretOfAStatementReachesASampleOrAnInspection(t *testing.T) {
	for _, statement := range []string{
		"CREATE USER app IDENTIFIED BY 'hunter2'", "SET PASSWORD FOR app = PASSWORD('hunter2')",
		"ALTER USER app\nIDENTIFIED\n/* new */ BY 'hunter2'", "SELECT * FROM users WHERE password = 'hunter2' AND id = 3",
	} {
		for _, st := range []*db.Statement{db.Processes, db.ShowProcesses, db.Digests} {
			for i := range st.Forms {
				s := &model.Sample{}
				st.Start(s)
				st.Row(s, rowWith(st.Forms[i].Columns, statement))
				expectRedacted(t, st.Name, s)
			}
		}
		for i := range inspect.ThreadForms {
			row := rowWith(inspect.ThreadForms[i].Columns, statement)
			expectRedacted(t, "inspected thread", inspect.ParseProcess(row))
			expectRedacted(t, "whole statement", inspect.StatementText(row.Raw(8)))
		}
		for _, p := range inspect.Probes {
			for i := range p.Forms {
				found := &model.Inspection{}
				p.Row(found, rowWith(p.Forms[i].Columns, statement))
				if p == inspect.HistoryProbe {
					expectRedacted(t, p.Name, found)
				}
			}
		}
		x := &inspect.Explainer{Out: &model.Explanation{}, Text: statement}
		x.Refuse("no plan")
		expectRedacted(t, "explanation", x.Out)
	}
}

// expectRedacted requires v to contain the statement without its secret.
func expectRedacted(t *testing.T, what string, v any) {
	t.Helper()
	out, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	if text := string(out); strings.Contains(text, "hunter2") {
		t.Errorf("%s has the secret: %s", what, text)
	} else if !strings.Contains(text, "********") && what != db.Digests.Name {
		t.Errorf("%s has no statement: %s", what, text)
	}
}

func TestAPlanRepeatsNoSecret(t *testing.T) {
	plan := "{\n  \"possible_keys\": [\"password\", \"id\"],\n  \"attached_condition\": \"u.password = 'hun\"ter2' and u.id = 3\",\n  \"rows\": 12\n}"
	want := "{\n  \"possible_keys\": [\"password\", \"id\"],\n  \"attached_condition\": \"u.password = ********\"\n  \"rows\": 12\n}"
	if got := inspect.RedactPlan(plan); got != want {
		t.Errorf("shown as %s", got)
	}
}

func TestUserLocksAreNotShownAsSchemas(t *testing.T) {
	for _, c := range [][3]string{
		{"User lock", "import of Meier's", "GET_LOCK('import of Meier''s')"},
		{"USER LEVEL LOCK", ".job", "GET_LOCK('job')"},
		{"TABLE", "shop.orders", "shop.orders"},
		{"Schema metadata lock", "shop", "shop"},
	} {
		if got := db.LockedObject(c[0], c[1]); got != c[2] {
			t.Errorf("%s %s is called %s", c[0], c[1], got)
		}
		if shown := sqltext.MaskLiterals(db.LockedObject(c[0], c[1])); strings.HasPrefix(strings.ToLower(c[0]), "user") && shown != "GET_LOCK(?)" {
			t.Errorf("in private it is called %s", shown)
		}
	}
}
