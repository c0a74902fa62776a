package summary

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/verify"
)

// compared is a comparison of two tables on three servers.
func compared() *verify.Result {
	return &verify.Result{
		Servers: []verify.Server{{Name: "db1"}, {Name: "db2"}, {Name: "db3"}},
		Tables:  []verify.Table{{Name: "shop.orders", Verdict: verify.Equal}, {Name: "shop.items", Verdict: verify.Equal}},
	}
}

func TestTheSummaryNamesWhoWasNotCompared(t *testing.T) {
	r := compared()
	r.Servers[2].Excluded, r.Hidden = "it does not answer", true
	if got := Line(r); !strings.HasPrefix(got, "without db3: 2 tables are equal") || !strings.Contains(got, "may not see all") {
		t.Error(got)
	}
}

func TestNoCopyIsAdvisedOfAServerThatDiffers(t *testing.T) {
	r := compared()
	for _, c := range []struct {
		odd  []string
		says string
	}{
		{nil, "No side has a majority"},
		{[]string{"db3"}, "then give it a new copy"},
		{[]string{"db2", "db3"}, "never from another one named here"},
		{[]string{"db1", "db2", "db3"}, "Fix the tables one by one"},
	} {
		if r.Outliers = c.odd; !strings.Contains(strings.Join(remedy(r), "\n"), c.says) {
			t.Errorf("%v: %s", c.odd, remedy(r))
		}
	}
}

func TestCountsThatDifferBlameNoServerAndAdviseNoCopy(t *testing.T) {
	r := compared()
	r.Tables[0].Verdict, r.Tables[0].Counts = verify.Different, []verify.Count{{Server: "db1", Rows: 137}, {Server: "db2"}, {Server: "db3"}}
	found := Findings(r)
	if len(found) != 1 || len(found[0].Nodes) > 0 || len(found[0].Evidence) != 3 || !slices.Equal(remedy(r), countRemedy) {
		t.Errorf("%+v\n%s", found, remedy(r))
	}
	if text := Text("shop", "critical", r); !strings.Contains(text, "137 on db1; 0 on db2 and db3") {
		t.Error(text)
	}
}
