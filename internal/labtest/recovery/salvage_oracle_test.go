package recovery

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// books is what the application shows on a node.
type books struct {
	orders   map[string]shown // by mark
	sessions string
}

// shown is an order. Its content has marks in place of ids, and so is the same under new ids.
type shown struct{ id, content string }

const showOrders = `SELECT o.mark, o.id, CONCAT_WS(' | ',
	(SELECT mark FROM customer WHERE id = o.$customer),
	(SELECT GROUP_CONCAT(mark, ':', $product, 'x', quantity ORDER BY mark, $product) FROM line WHERE $order = o.id),
	(SELECT GROUP_CONCAT(a.name, '=', IFNULL(r.mark, a.value) ORDER BY a.name, a.value) FROM attribute a
		LEFT JOIN orders r ON a.name = 'refunds' AND CONCAT(r.id) = a.value WHERE a.$order = o.id),
	(SELECT GROUP_CONCAT('note on ', IFNULL(r.mark, 'no order') ORDER BY r.mark) FROM note n
		LEFT JOIN orders r ON n.body = CONCAT('refund for order ', r.id) WHERE n.$order = o.id),
	(SELECT GROUP_CONCAT('invoice ', no ORDER BY no) FROM invoice WHERE $order = o.id)) FROM orders o`

func (s *shop) read(n *cluster.Node) books {
	b := books{orders: map[string]shown{}, sessions: s.sql(n, "SELECT * FROM sessions ORDER BY token")}
	for row := range strings.SplitSeq(s.sql(n, s.named(showOrders)), "\n") {
		fields := strings.Split(row, "\t")
		if _, twice := b.orders[fields[0]]; twice {
			s.Errorf("%s is there twice", fields[0])
		}
		b.orders[fields[0]] = shown{fields[1], fields[2]}
	}
	return b
}

// compare counts the lost orders that are back whole, and the orders of any side that are broken.
func (s *shop) compare(lost, before, after books) (back, broken int) {
	var wrong []string
	for mark, was := range before.orders {
		is := after.orders[mark]
		// An old order may take the losing side's edit, unless the kept side has its own.
		takesEdit := is == lost.orders[mark] && !strings.Contains(was.content, "-by-kept")
		if is.id == "" || (is != was && !takesEdit) {
			wrong = append(wrong, fmt.Sprintf("the kept order %s\n  was %v\n  is  %v", mark, was, is))
		}
	}
	for mark, is := range after.orders {
		if _, kept := before.orders[mark]; kept {
			continue
		}
		if was := lost.orders[mark]; is.content != was.content {
			wrong = append(wrong, fmt.Sprintf("the lost order %s\n  was %v\n  is  %v", mark, was, is))
		} else {
			back++
		}
	}
	if len(wrong) > 0 {
		s.Errorf("%d orders are broken, such as %s", len(wrong), strings.Join(wrong[:min(3, len(wrong))], "\n"))
	}
	if after.sessions != before.sessions {
		s.Errorf("the kept sessions were\n%s\nand are\n%s", before.sessions, after.sessions)
	}
	return back, len(wrong)
}

// checkBooks looks for what no order shows.
func (s *shop) checkBooks() {
	wrong := map[string]string{
		"orders without a customer": "orders WHERE $customer NOT IN (SELECT id FROM customer)",
		"new customers without their order": "customer WHERE mark LIKE 'lost-%' " +
			"AND id NOT IN (SELECT $customer FROM orders)",
	}
	for _, table := range []string{"line", "attribute", "note", "invoice"} {
		wrong["rows of "+table+" without an order"] = table + " WHERE $order NOT IN (SELECT id FROM orders)"
	}
	// Where each statement borrows a connection, nothing ties a change of the stock to its order.
	if s.stock && s.pool != "statement" {
		wrong["products whose stock does not fit their lines"] = fmt.Sprintf(
			"product p WHERE stock <> %d - (SELECT IFNULL(SUM(quantity), 0) FROM line WHERE $product = p.id)",
			startingStock)
	}
	for what, rows := range wrong {
		if count := s.sql(s.kept, s.named("SELECT COUNT(*) FROM "+rows)); count != "0" {
			s.Errorf("%s: %s", what, count)
		}
	}
}
