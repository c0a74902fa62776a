package overload

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestWhatShowsThatAStatementRunsInsideACall(t *testing.T) {
	const plain, variable = "SELECT a FROM t WHERE b = 1", "SELECT a FROM t WHERE b =  NAME_CONST('v',1)"
	with := func(body string, rate float64) *model.Procedures {
		return &model.Procedures{Calls: 9, PerSecond: rate, Bodies: map[string]string{"app": body}}
	}
	hidden := func(rate float64) *model.Procedures { return &model.Procedures{Calls: 9, PerSecond: rate} }
	nested := &model.Procedures{Calls: 9, Traced: true, Nested: []string{"select a from t where b = ?"}}
	function := with("DO 1;", 50)
	function.Functions = map[string]string{"app": "BEGIN SELECT a FROM t WHERE b = v; END;"}
	for name, c := range map[string]struct {
		known       *model.Procedures
		query, host string
		want        Sign
	}{
		"a CALL after a comment":           {nil, "/* app */ call pay(1)", "web1:1", SignCall},
		"variables, before any reading":    {nil, variable, "web1:1", SignVariable},
		"variables, and never a CALL":      {&model.Procedures{}, variable, "web1:1", NoSign},
		"nested":                           {nested, plain, "web1:1", SignNested},
		"in a body":                        {with("BEGIN "+plain+"; END;", 0), plain, "web1:1", SignBody},
		"in a body, and cut":               {with("BEGIN "+plain+"; END;", 0), plain[:20] + "…", "web1:1", SignBody},
		"with a variable as its LIMIT":     {with(plain+" LIMIT n;", 0), plain + " LIMIT 5", "web1:1", SignBody},
		"in a function beside CALLs":       {function, variable, "localhost:1", NoSign},
		"the start of one in a body":       {with(plain+" AND c = 2;", 50), plain, "web1:1", NoSign},
		"another value than in a body":     {with("SELECT a FROM t WHERE b = 2;", 50), plain, "web1:1", NoSign},
		"the definer of a function":        {with("RETURN 1;", 50), plain, "localhost:1", NoSign},
		"a definer, and no body is read":   {hidden(0), plain, "%:1", SignDefiner},
		"as many CALLs, and no body":       {hidden(10), plain, "web1:1", SignRate},
		"as many CALLs, and dynamic SQL":   {with("EXECUTE IMMEDIATE q;", 10), plain, "web1:1", SignRate},
		"a plain storm beside a few CALLs": {hidden(1), plain, "web1:1", NoSign},
		"the routines are denied":          {&model.Procedures{Calls: 9, Unread: true}, plain, "web1:1", SignUnread},
		"denied, but traced": {
			&model.Procedures{Calls: 9, Unread: true, Traced: true}, plain, "web1:1",
			NoSign,
		},
	} {
		p := model.Process{Command: "Query", User: "web", Host: c.host, DB: "app", Query: c.query, Time: time.Second}
		if got := CallsAmong(c.known, slices.Repeat([]model.Process{p}, 20)).Sign(&p); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAStatementOfARoutineCanBeExplainedOutsideIt(t *testing.T) {
	const inside = "select sum(a), 1 into x, y from t where b =  NAME_CONST('v',_latin1'it\\'s (' COLLATE 'latin1_bin')" +
		" and c >  NAME_CONST('w',-1.5) and d =  NAME_CONST('d',DATE'2027-01-01')"
	const want = "select sum(a), 1 from t where b =  'it\\'s (' and c >  -1.5 and d =  DATE'2027-01-01'"
	if got := OutsideRoutine(inside); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestARoutineMayNameATableOnlyAsAWholeWordOrInABuiltStatement(t *testing.T) {
	for body, want := range map[string]bool{
		"SELECT 1 FROM shop.`Orders`; ":      true,
		"UPDATE orders SET a = 1; ":          true,
		"PREPARE s FROM @text; EXECUTE s; ":  true,
		"SELECT orders_id FROM old_orders; ": false,
	} {
		if got := MayName(body, "orders"); got != want {
			t.Errorf("%q: got %v, want %v", body, got, want)
		}
	}
}
