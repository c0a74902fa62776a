package recovery

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

const lostOrders = 50

func TestOrdersComeBackWholeOrNotAtAll(t *testing.T) {
	tier.Quick(t, tier.OnOtherLTS)
	// Without gap locks, the edits of neighbouring orders do not deadlock.
	kept, lost := startSides(t, cluster.WithOption("transaction_isolation", "READ-COMMITTED"))
	for _, seed := range program.Seeds(t, 2) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			s := &shop{split: split{t, kept, lost}, draws: draw(seed), seed: seed}
			s.stage()
			s.play()
		})
	}
}

func (s *shop) stage() {
	s.open()
	s.part()
	if !s.clash {
		const interleave = "SET GLOBAL wsrep_auto_increment_control = OFF;" +
			"SET GLOBAL auto_increment_increment = 2, GLOBAL auto_increment_offset = "
		s.sql(s.kept, interleave+"1")
		s.sql(s.lost, interleave+"2")
	}
	s.trade(s.kept, "kept", s.keptOrders)
	s.trade(s.lost, "lost", lostOrders)
}

func (s *shop) play() {
	dir := s.plan(s.rules)
	s.sell(s.kept, s.newOrders("later", s.laterOrders))
	lost, before := s.read(s.lost), s.read(s.kept)
	got := s.restore(dir, piped)
	after := s.read(s.kept)
	back, broken := s.compare(lost, before, after)
	s.Logf("seed %d: back %d of %d, %d broken, exit %d: %+v", s.seed, back, lostOrders, broken, got.Code, s.draws)
	if due := s.rules && !s.conflicts(); due && back*100 < lostOrders*90 {
		s.Errorf("only %d of %d orders are back, with rules and without a true conflict", back, lostOrders)
	}
	s.checkBooks()
	s.checkListedIDs(lost, after)
	s.checkLostRows(dir, lost)
	s.checkNextOrder()
}

// checkListedIDs is for customers who hold an old id.
func (s *shop) checkListedIDs(lost, after books) {
	for mark, is := range after.orders {
		was, known := lost.orders[mark]
		if !known || was.id == is.id {
			continue
		}
		listed := s.sql(s.kept, "SELECT new_id FROM galeratop_salvaged_ids "+
			"WHERE table_name IN ('orders', 'app.orders') AND old_id = "+was.id)
		if listed != is.id {
			s.Errorf("%s had the id %s and has %s, but is listed with %q", mark, was.id, is.id, listed)
		}
	}
}

func (s *shop) checkLostRows(dir string, lost books) {
	if _, err := os.Stat(dir + "/lost-rows.sql"); err != nil {
		s.Error(err)
		return
	}
	before := s.dump(s.kept)
	if got := s.run(s.kept, dir+"/lost-rows.sql", piped); got.Code != 0 {
		s.Fatalf("lost-rows.sql: %.1000s", got.Err)
	}
	if s.dump(s.kept) != before {
		s.Error("lost-rows.sql has changed the application's schema")
	}
	schema := s.sql(s.kept, `SHOW DATABASES LIKE 'galeratop\_lost\_%'`)
	rows := s.sql(s.kept, s.named(fmt.Sprintf("SELECT o.mark, o.id, COUNT(*) FROM `%s`.`app.orders` o "+
		"JOIN `%[1]s`.`app.line` l ON l.$order = o.id WHERE o._image = 'after' AND l._image = 'after' "+
		"GROUP BY o.mark, o.id", schema)))
	for _, o := range s.newOrders("lost", lostOrders) {
		if !strings.Contains(rows+"\n", fmt.Sprintf("%s\t%s\t%d\n", o.mark, lost.orders[o.mark].id, len(o.basket))) {
			s.Errorf("%s is not among the lost rows with its id and its lines", o.mark)
		}
	}
}

func (s *shop) checkNextOrder() {
	next := s.newOrders("next", 1)
	s.sell(s.kept, next)
	// A counter that is behind may find a few free numbers before it fails.
	last := s.sql(s.kept, s.named("SELECT $order FROM invoice ORDER BY no DESC LIMIT 1"))
	if s.invoices != "none" && last != strconv.FormatInt(next[0].id, 10) {
		s.Error("the next invoice does not have the highest number")
	}
}
