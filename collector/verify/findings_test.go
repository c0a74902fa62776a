package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/harm"
)

// comparedResult is a comparison of two tables on three servers.
func comparedResult() *Result {
	return &Result{
		Servers: []Server{{Name: "db1"}, {Name: "db2"}, {Name: "db3"}},
		Tables:  []Table{{Name: "shop.orders", Verdict: Equal}, {Name: "shop.items", Verdict: Equal}},
	}
}

func TestTheSummaryNamesWhoWasNotCompared(t *testing.T) {
	r := comparedResult()
	r.Servers[2].Excluded, r.Hidden = "it does not answer", true
	if got := r.Line(); !strings.HasPrefix(got, "without db3: 2 tables are equal") || !strings.Contains(got, "may not see all") {
		t.Error(got)
	}
}

func TestNoCopyIsAdvisedOfAServerThatDiffers(t *testing.T) {
	r := comparedResult()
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
	r := comparedResult()
	r.Tables[0].Verdict, r.Tables[0].Counts = Different, []Count{{Server: "db1", Rows: 137}, {Server: "db2"}, {Server: "db3"}}
	found := r.Findings()
	if len(found) != 1 || len(found[0].Nodes) > 0 || len(found[0].Evidence) != 3 || !slices.Equal(remedy(r), countRemedy) {
		t.Errorf("%+v\n%s", found, remedy(r))
	}
	if text := Text("shop", "critical", r); !strings.Contains(text, "137 on db1; 0 on db2 and db3") {
		t.Error(text)
	}
}

// Every combination of evidence is tried, and advice that hurts must be listed here with what it requires.
func TestAdviceThatHurtsHasItsEvidence(t *testing.T) {
	requires := map[harm.Kind]func(*Result) bool{
		// Compared rows name the odd ones, a server is left to copy from, and no source or split brain objects.
		harm.Rebuild: func(r *Result) bool {
			return r.Tables[0].Verdict == Different && !r.Split &&
				len(r.Outliers) > 0 && len(r.Outliers) < len(r.Servers) && len(r.UnlikeSource) <= len(r.Outliers)
		},
		// The rows of a table that Galera does not replicate were counted, and the numbers differ.
		harm.Remove: func(r *Result) bool { return r.Tables[1].Verdict == Different },
	}
	names, advised := []string{"db1", "db2", "db3"}, map[harm.Kind]bool{}
	for bits := range 1 << 7 {
		r := comparedResult()
		r.Outliers, r.UnlikeSource, r.Split = names[:bits&3], names[:bits>>2&3], bits&16 != 0
		if bits&32 != 0 {
			r.Tables[0].Verdict = Different
		}
		if bits&64 != 0 {
			r.Tables[1].Verdict, r.Tables[1].Counts = Different, []Count{{Rows: 1}, {}}
		}
		for _, kind := range harm.In(strings.Split(Text("shop", "critical", r), "\n")...) {
			advised[kind] = true
			if has := requires[kind]; has == nil || !has(r) {
				t.Errorf("%s is advised for %+v", kind, r)
			}
		}
		for _, f := range r.Findings() {
			if len(f.Rivals) > 0 && harm.In(f.Do...) != nil {
				t.Errorf("a possible cause has advice that hurts: %+v", f)
			}
		}
	}
	if len(advised) != len(requires) {
		t.Errorf("only %v is ever advised", advised)
	}
}
