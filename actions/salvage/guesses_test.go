package salvage

import (
	"slices"
	"strings"
	"testing"
)

func TestEachGuessIsAskedAboutAndItsLineOverridesIt(t *testing.T) {
	for line, c := range map[string]struct {
		tell          func(*story)
		before, after string
	}{
		`separate.stock = ["*"]`: {func(s *story) {
			s.lost(1, "+note 7001,a", "=stock 1,5,x>1,5,y", "+note 7002,b")
			s.kept(1, "=stock 1,5,x>1,5,z", "-stock 1,5,z", "+stock 2,0,z")
			s.lost(1, "+stock 2,0,y")
		}, "depends conflict depends conflict", "ok conflict ok conflict"},
		`separate.line = ["head"]`: {func(s *story) {
			s.lost(1, "-line 500,71,lamp")
			s.lost(2, "+line 9001,71,desk")
			s.kept(1, "=line 500,71,lamp>500,71,rug")
		}, "conflict depends", "conflict ok"},
		`separate.counter = ["n"]`: {func(s *story) {
			s.lost(1, "=counter a,7000>a,7001")
			s.lost(2, "+invoice 7001")
			s.kept(1, "=counter a,7000>a,7005")
		}, "conflict depends", "conflict ok"},
		`separate.line = ["*"]`: {func(s *story) {
			s.lost(1, "+orders 5001,0,ann")
			s.lost(2, "+line 9001,5001,a")
			s.lost(3, "+line 9002,5001,b")
			s.kept(1, "+line 9002,6,b")
			s.Tables[1].Columns[0].Extra = "" // so that no new id can help
		}, "depends depends conflict", "ok ok conflict"},
		`ignore.orders = ["buyer"]`: {func(s *story) {
			s.lost(1, "+orders 5001,3002,ann")
			s.kept(1, "-customer 3002,b")
		}, "orphan", "ok"},
	} {
		s := shop()
		c.tell(s)
		if before, after := reasons(s.plan(t, "")), reasons(s.plan(t, line)); before != c.before || after != c.after {
			t.Errorf("%s: %s, and with it %s", line, before, after)
		}
		p, asked := NewStudy(&s.Saved).Propose(false), false
		for r, open := range p.open {
			asked = asked || slices.ContainsFunc(open, func(s selector) bool { return r.key()+" = ["+r.entry(s)+"]" == line })
		}
		given := s.plan(t, line)
		if again := given.Propose(false, given.ruleList...); reasons(again.plan(false)) != c.after {
			t.Errorf("%s is not kept:\n%s", line, written(again.Write))
		}
		if !asked {
			t.Errorf("%s is no question:\n%s", line, written(p.Write))
		}
	}
}

func TestSeparateNeverPartsARowFromTheOneItRefersTo(t *testing.T) {
	s := shop()
	s.lost(1, "+orders 5001,0,ann", "+line 9001,5001,a")
	s.kept(1, "+orders 5001,0,bob")
	if got := reasons(s.plan(t, "separate.orders = ['*']\nseparate.line = ['*', 'head']")); got != "conflict depends" {
		t.Error(got)
	}
}

func TestARenumberingThatWasDeletedComesBackOnlyAsAComment(t *testing.T) {
	s := shop()
	s.lost(1, "+orders 5001,0,ann", "+line 9001,5001,a")
	s.kept(1, "+orders 5001,0,bob")
	given := s.plan(t, `ignore.orders = ["buyer"]`)
	again := given.Propose(false, given.ruleList...)
	text := written(again.Write)
	if reasons(again.plan(false)) != reasons(given) || !strings.Contains(text, "\n# renumber.orders") {
		t.Errorf("%s:\n%s", reasons(again.plan(false)), text)
	}
}
