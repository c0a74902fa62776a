package recovery

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// BenchmarkPlanAndApply shows linear costs as the same times for a transaction in both sizes.
func BenchmarkPlanAndApply(b *testing.B) {
	for _, count := range []int{10_000, 100_000} {
		b.Run(strconv.Itoa(count), func(b *testing.B) {
			kept, lost := startSides(b, cluster.WithProvider(fmt.Sprintf("gcache.size=%dK", 2*count)),
				cluster.WithOption("innodb_buffer_pool_size", "256M"))
			s := split{b, kept, lost}
			var plan, apply time.Duration
			for b.Loop() {
				s.loseOrders(count)
				begin := time.Now()
				dir := s.salvage()
				planned := time.Now()
				got := s.run(kept, dir+"/restore.sql", piped)
				plan, apply = plan+planned.Sub(begin), apply+time.Since(planned)
				back := s.sql(kept, "SELECT COUNT(*) FROM orders WHERE who = 'lost'")
				if got.Code != 0 || back != strconv.Itoa(count) {
					b.Fatalf("%s orders are back: %.1000s", back, got.Err)
				}
			}
			b.ReportMetric(0, "ns/op") // it would count the staging
			b.ReportMetric(float64(plan)/float64(b.N*count), "plan-ns/transaction")
			b.ReportMetric(float64(apply)/float64(b.N*count), "apply-ns/transaction")
		})
	}
}

// loseOrders stages orders that all fit, so that all are applied. Each has a connection of its own, as under PHP.
func (s split) loseOrders(count int) {
	s.install(s.kept, `CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, who TEXT) AUTO_INCREMENT = 1000;
		CREATE TABLE line (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT, what TEXT, KEY (order_id))`)
	s.part()
	s.sql(s.kept, "INSERT INTO orders VALUES (1, 'kept')")
	app := &shop{split: s, draws: draws{transactions: true, pool: "none", clients: 4}}
	app.serve(s.lost, count, func(r *request, _ int) {
		id := r.do("INSERT INTO orders (who) VALUES ('lost')")
		r.do("INSERT INTO line (order_id, what) VALUES (?, 'lamp'), (?, 'desk')", id, id)
	})
}
