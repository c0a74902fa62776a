package salvage

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
)

func shop() *story {
	return newStory("orders id+ buyer who$", "line id+ head what$", "customer id+ name$", "stock id n changed$",
		"note id+ body$", "counter name$ n", "invoice no", "sessions id$ data$", "tag id+ name$! uses",
		"address id+ user deleted", "bill id+ invoice_no$")
}

func TestAPieceOfWorkIsRestoredOrHeldWhole(t *testing.T) {
	for name, c := range map[string]struct {
		tell        func(*story)
		rules, want string
	}{
		"one connection": {func(s *story) {
			s.lost(1, "+note 7001,a", "+line 9001,5,a")
			s.lost(2, "+note 7002,b")
			s.kept(1, "+line 9001,6,b")
		}, "", "depends conflict ok"},
		"one connection, long after": {func(s *story) {
			s.lost(1, "+note 7001,a")
			s.now = s.now.Add(time.Hour)
			s.lost(1, "+line 9001,5,a")
			s.kept(1, "+line 9001,6,b")
		}, "", "ok conflict"},
		"a row and those that refer to it": {func(s *story) {
			s.lost(1, "+orders 5001,0,ann")
			s.lost(2, "+line 9001,5001,a")
			s.lost(3, "+line 9002,5001,b")
			s.kept(1, "+line 9002,6,b")
		}, "", "depends depends conflict"},
		"a delete and its replacement": {func(s *story) {
			s.lost(1, "-line 500,71,lamp")
			s.lost(2, "+line 9001,71,desk")
			s.lost(3, "+line 9002,72,rug")
			s.kept(1, "+line 9001,6,b")
		}, "", "depends conflict ok"},
		"a soft delete and its replacement": {func(s *story) {
			s.lost(1, "=address 1,71,0>1,71,1")
			s.lost(2, "+address 9001,71,0")
			s.kept(1, "+address 9001,72,0")
		}, "", "depends conflict"},
		"the same invoice number without a unique key": {func(s *story) {
			s.lost(1, "+bill 5001,RE-7")
			s.lost(2, "+bill 5002,RE-8")
			s.kept(1, "+bill 6001,RE-7")
		}, "", "conflict ok"},
		"orphans on either side": {func(s *story) {
			s.lost(1, "-customer 3001,a")
			s.lost(2, "+orders 5001,3002,ann")
			s.lost(3, "-customer 3003,c")
			s.kept(1, "-customer 3002,b", "+orders 6001,3001,bob")
		}, "", "orphan orphan ok"},
		"a counter stays with its rows, even if it is added to": {func(s *story) {
			s.lost(1, "=counter a,7000>a,7001")
			s.lost(2, "+invoice 7001")
			s.lost(3, "=counter a,7001>a,7002")
			s.lost(4, "+invoice 7002")
			s.kept(1, "=counter a,7000>a,7001", "+invoice 7001")
		}, `add.counter = ["n"]`, "conflict conflict conflict depends"},
		"a block of numbers, and one with a prefix": {func(s *story) {
			s.lost(1, "=counter a,1000>a,1050")
			s.lost(2, "+invoice 1007", "+note 7001,a")
			s.lost(3, "+invoice 20261008")
			s.lost(4, "+invoice 3000")
			s.kept(1, "=counter a,1000>a,1050")
		}, `add.counter = ["n"]`, "conflict depends depends depends ok"},
		"a row that is gone again": {func(s *story) {
			s.lost(1, "+sessions lock,x", "+note 7001,a", "-sessions lock,x")
			s.kept(1, "+sessions lock,y")
		}, "", "ok ok ok"},
		"a row that is gone again, but whose id is not": {func(s *story) {
			s.lost(1, "+orders 5001,0,ann", "+line 9001,5001,a", "-orders 5001,0,ann")
			s.kept(1, "+orders 5001,0,bob")
		}, "", "conflict depends conflict"},
		"a Unix time is no counter": {func(s *story) {
			s.lost(1, "=stock 1,999999990,x>1,1000000001,x")
			s.lost(2, "+invoice 1000000001")
			s.kept(1, "=stock 1,999999990,x>1,1000000005,x")
		}, "", "conflict ok"},
		"differences": {func(s *story) {
			s.lost(1, "=stock 1,90,x>1,89,y")
			s.lost(2, "=stock 2,90,x>2,89,y")
			s.kept(1, "=stock 1,90,x>1,85,z", "-stock 2,90,x")
		}, "add.stock = ['n']\nskip.stock = ['changed']", "ok conflict"},
		"skipped rows": {func(s *story) {
			s.lost(1, "=sessions a,x>a,y", "+note 7001,a")
			s.lost(2, "=sessions b,x>b,y")
			s.kept(1, "=sessions a,x>a,z")
		}, `skip.sessions = ["*"]`, "ok ok skipped"},
		"new ids, unless a text may have one": {func(s *story) {
			s.lost(1, "+orders 5001,0,ann", "+line 9001,5001,a")
			s.lost(2, "+orders 5002,0,amy", "+line 9002,5002,a")
			s.lost(3, "+note 7001,refund for #5002")
			s.kept(1, "+orders 5001,0,bob", "+orders 5002,0,ben")
		}, `renumber.orders = ["line.head"]`, "ok ok uncovered depends depends"},
		"an id in a text whose length is stored": {func(s *story) {
			s.lost(1, "+orders 5001,0,ann", `+note 7001,s:4:"5001";`)
			s.lost(2, "+orders 5002,0,amy", `+note 7002,s:1:"a";i:5002;`)
			s.kept(1, "+orders 5001,0,bob", "+orders 5002,0,ben")
		}, `renumber.orders = ["note.body as {id}"]`, "uncovered depends ok ok"},
		"a merged row is never altered": {func(s *story) {
			s.lost(1, "+tag 41,red,1")
			s.lost(2, "+tag 42,blue,1", "=tag 42,blue,1>42,navy,1")
			s.kept(1, "+tag 51,red,1", "+tag 52,blue,1")
		}, "renumber.tag = []\nmerge.tag = ['name']\nadd.tag = ['uses']", "ok conflict conflict"},
	} {
		s := shop()
		c.tell(s)
		if got := reasons(s.plan(t, c.rules)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// sell takes orders whose ids start at first, each with a note that has its id and a text that only looks like one.
func (s *story) sell(write func(int, ...string), count, first int, connection func(order int) int) {
	for i := range count {
		order := first + i
		write(connection(i), fmt.Sprintf("=stock 1,%d,x>1,%d,x", 1e6-i, 1e6-i-1),
			fmt.Sprintf("+orders %d,0,buyer %d", order, i+1), fmt.Sprintf("+line %d,%d,a", 2*order, order),
			fmt.Sprintf("+line %d,%d,b", 2*order+1, order), fmt.Sprintf("+note %d,see order %d", order+500, order))
	}
}

// In a new block, ROW_COUNT() says nothing of the last statement of the block before.
func TestNoBlockBeginsWithTheCheckOfAnother(t *testing.T) {
	for inserts := range 2 {
		s, changes := shop(), []string{"+note 9000,a"}[:inserts] // which shifts the cuts by one
		for i := range blockStatements {
			changes = append(changes, fmt.Sprintf("=note %[1]d,a>%[1]d,b", 1+i), fmt.Sprintf("-note %d,a", 1000+i))
		}
		s.lost(1, changes...)
		one := s.Lost.Transactions[0]
		for _, other := range s.Lost.Transactions[1:] {
			one.Changes = append(one.Changes, other.Changes...)
		}
		s.Lost.Transactions = s.Lost.Transactions[:1]
		blocks := strings.Split(written(s.plan(t, "").WriteSQL), "AND @@in_transaction THEN\n")[1:]
		if len(blocks) == 0 {
			t.Fatal("it is all one block")
		}
		for _, block := range blocks {
			if first, _, _ := strings.Cut(block, "\n"); strings.Contains(first, "ROW_COUNT()") {
				t.Error(first)
			}
		}
	}
}

func TestAPoolsConnectionIsCutBetweenItsRequests(t *testing.T) {
	s := shop()
	s.sell(s.lost, 20, 5001, func(int) int { return 1 })
	for _, later := range s.Lost.Transactions[51:] { // a request waits after its first statement
		later.At = later.At.Add(3 * time.Second)
	}
	s.kept(1, "+orders 5007,0,bob")
	p := s.plan(t, `add.stock = ["n"]`)
	for _, w := range p.pieces {
		if len(w.entries) != 5 || w.entries[0].index%5 != 0 {
			t.Errorf("piece %d has %d transactions", w.name(), len(w.entries))
		}
	}
	if restored, _ := p.Restored(); restored != 19 {
		t.Errorf("%d of 20 are restored", restored)
	}
}

func TestTheQuestionsFollowIdsAndLeaveOtherNumbersAlone(t *testing.T) {
	for _, first := range []int{3, 5001} {
		s := shop()
		s.sell(s.lost, 12, first, func(i int) int { return i })
		s.sell(s.kept, 9, first, func(i int) int { return i })
		for _, t := range slices.Concat(s.Lost.Transactions, s.Kept.Transactions) {
			if t.Changes[0].Operation == writeset.Update {
				t.Changes[0].Statement = "UPDATE stock SET n = n - 1"
			}
		}
		study := NewStudy(&s.Saved)
		text := strings.ReplaceAll(written(study.Propose(false).Write), `  # "`, `  "`)
		rules, err := study.ParseRules([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var places []string
		for _, r := range rules {
			for _, chosen := range r.selectors {
				if r.action == renumber {
					places = append(places, r.table.Table+": "+chosen.text("s"))
				}
			}
		}
		_, restored := study.NewPlan(rules, false).Restored()
		if restored != 60 || !slices.Equal(places, []string{"orders: line.head", "orders: note.body as order {id}"}) {
			t.Errorf("%d of 60 are restored by\n%s", restored, text)
		}
	}
}

func TestWrongRulesAreRefusedWithTheirPlace(t *testing.T) {
	study := NewStudy(&shop().Saved)
	for text, names := range map[string]string{
		"[s]\nadd.stock = 'n'":                      "line 2",
		"[s]\nadd.stock = [“n”]":                    "line 2",
		"[s]\nsum.stock = ['n']":                    "sum.stock",
		"[s]\nadd.stok = ['n']":                     "s.stock",
		"[s]\nadd.stock = ['m']":                    `"m"`,
		"[s]\nadd.stock = ['id']":                   `"id"`,
		"[s]\nadd.stock = ['*']":                    `"*"`,
		"[s]\nskip.stock = ['* where m=1']":         "m=1",
		"[s]\nrenumber.stock = []":                  "renumber.stock",
		"[s]\nrenumber.orders = ['head']":           `"head"`,
		"[s]\nrenumber.orders = ['note.body as x']": "as x",
		"[s]\nadd.stock = ['n']\nadd.stock = ['n']": "line 3",
	} {
		if _, err := study.ParseRules([]byte(text)); err == nil || !strings.Contains(err.Error(), names) {
			t.Errorf("%q: %v", text, err)
		}
	}
	if rules, err := study.ParseRules([]byte("\ufeff[s]\r\nadd.stock = ['n']\r\n")); len(rules) != 1 {
		t.Error(err)
	}
}

func TestOnlyStatementsThatMayChangeRowsHoldATableBack(t *testing.T) {
	for statement, want := range map[string]string{
		"create unique index i on note (body(10))":                          "ok",
		"/* app */ ALTER TABLE `note` ADD INDEX i (body(9), id), LOCK=NONE": "ok",
		"alter table note drop key i, add unique (body)":                    "ok",
		"alter table note add index i (id), drop body":                      "schema",
		"alter ignore table note add unique (body)":                         "schema",
		"alter table note add key_name int":                                 "schema",
		"create table if not exists note (id int)":                          "ok",
		"truncate note": "schema",
	} {
		s := shop()
		s.lost(1, "+note 1,a")
		s.Kept.Transactions = []*writeset.Transaction{{Seqno: 1, Statements: []string{statement}}}
		if got := reasons(s.plan(t, "")); got != want {
			t.Errorf("%s: %s", statement, got)
		}
	}
}

func BenchmarkPlan(b *testing.B) {
	for _, transactions := range []int{10_000, 100_000} {
		s := shop()
		s.sell(s.lost, transactions/5, 5001, func(i int) int { return i })
		s.sell(s.kept, transactions/5, 5001, func(i int) int { return i })
		b.Run(strconv.Itoa(transactions), func(b *testing.B) {
			for b.Loop() {
				proposal, out := NewStudy(&s.Saved).Propose(false), bufio.NewWriter(io.Discard)
				proposal.Write(out)
				plan := proposal.plan(false)
				plan.WriteSQL(out)
				plan.WriteRows(out)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*transactions), "ns/transaction")
		})
	}
}

func TestRowsOfAnUnknownTableStillCount(t *testing.T) {
	s := shop()
	s.lost(1, "+orders 5001,0,ann")
	s.lost(2, "+line 9001,5001,a")
	s.lost(3, "-customer 3001,a")
	s.kept(1, "+line 9900,3001,b")
	s.Tables = slices.Delete(s.Tables, 1, 2)
	if got := reasons(s.plan(t, "")); got != "depends no-definition orphan" {
		t.Error(got)
	}
}

func TestAColumnThatRefersToTwoTablesIsNotRenumbered(t *testing.T) {
	s := newStory("orders id+", "ticket id+", "note id+ about")
	for i := range 12 {
		s.lost(i, fmt.Sprint("+orders ", 2*i+1), fmt.Sprint("+orders ", 2*i+2), fmt.Sprintf("+note %d,%d", 7001+i, 2*i+2))
		s.lost(100+i, fmt.Sprint("+ticket ", i+1), fmt.Sprintf("+note %d,%d", 8001+i, i+1))
	}
	for _, r := range NewStudy(&s.Saved).Propose(false).Rules {
		if r.selectors != nil {
			t.Error(r.key())
		}
	}
}

func TestAnUnexplainedNumberComesBackOnlyWithTheRowWhoseIDItEquals(t *testing.T) {
	s := newStory("orders id+", "fee id+ amount")
	s.lost(1, "+orders 3")
	s.lost(2, "+fee 9001,3")
	s.kept(1, "+orders 3")
	for rules, want := range map[string]string{
		"":                     "conflict depends",
		"renumber.orders = []": "uncovered depends",
		"renumber.orders = []\nignore.fee = ['amount']":       "ok ok",
		"renumber.orders = []\nrenumber.fee = ['fee.amount']": "ok ok",
	} {
		if got := reasons(s.plan(t, rules)); got != want {
			t.Errorf("%q: %s, want %s", rules, got, want)
		}
	}
}

func TestAnEntryThatMatchesNoRowIsNamed(t *testing.T) {
	s := newStory("outbox id kind$")
	s.lost(1, "+outbox 1,email")
	got := s.plan(t, `skip.outbox = ["* where kind='email'", "* where kind=email"]`).unmatched()
	if len(got) != 1 || !strings.Contains(got[0], "'email'") {
		t.Errorf("%q", got)
	}
}

func TestTheMembersOfAnEnumAreUnescaped(t *testing.T) {
	c := &Column{Type: `enum('it''s','App\\Post','two\nlines','a'',''b')`}
	if got := c.memberNames(); !slices.Equal(got, []string{"it's", `App\Post`, "two\nlines", "a','b"}) {
		t.Errorf("%q", got)
	}
}

func TestATableNameFitsItsFile(t *testing.T) {
	d := &Definition{Name: writeset.Name{Schema: strings.Repeat("顧", 19), Table: strings.Repeat("月", 34)}}
	if name := d.unusedName(map[string]bool{}); 5*len([]rune(name)) > 250 {
		t.Error(name)
	}
}
