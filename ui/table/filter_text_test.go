package table

import "testing"

func TestAPastedStatementMatchesAsText(t *testing.T) {
	const row = "SELECT * FROM t\nWHERE a=1 AND count(*) > ?"
	for _, typed := range []string{"select * from", "count(*)", "from t where a=1;", "and count(*) > 42"} {
		if f, err := NewFilter(typed); err != nil || !f.pass(row) || f.pass("select 1") {
			t.Errorf("%s: %v", typed, err)
		}
		if _, err := NewThreadFilter(typed); err != nil {
			t.Errorf("%s: %v", typed, err)
		}
	}
	for _, mistake := range []string{"usr:app", "app usr:app", "time>x", "!count(*)"} {
		if _, err := NewThreadFilter(mistake); err == nil {
			t.Errorf("%s is accepted", mistake)
		}
	}
}
