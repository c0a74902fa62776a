package recovery

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestWhatIsNewInMariaDB123IsRestoredOrHeldBack(t *testing.T) {
	tier.OnRequest(t, tier.To123)
	kept, lost := startSides(t, cluster.WithRelease(cluster.NamedRelease(t, cluster.MariaDB123)))
	s := split{t, kept, lost}
	s.install(kept, "CREATE TABLE orders (id INT PRIMARY KEY); CREATE TABLE audit (id UUID PRIMARY KEY);"+
		"CREATE TRIGGER g AFTER INSERT OR UPDATE ON orders FOR EACH ROW INSERT INTO audit VALUES (UUID());"+
		"CREATE TABLE people (id INT PRIMARY KEY, name VARCHAR(20) UNIQUE);"+
		"CREATE TABLE docs (id INT PRIMARY KEY, v VECTOR(2) NOT NULL, VECTOR INDEX (v))")
	s.part()
	s.sql(kept, "INSERT INTO people VALUES (7001, 'emile')")
	s.sql(lost, "INSERT INTO orders VALUES (5001)")
	s.sql(lost, "SET NAMES utf8mb4; INSERT INTO people VALUES (6001, 'Émile')")
	s.sql(lost, "INSERT INTO docs VALUES (8001, VEC_FromText('[1,2]'))")
	if got := s.restore(s.salvage(), piped); got.Code != 0 {
		t.Errorf("restore.sql has met what the plan did not foresee: %s", got.Err)
	}
	got := s.sql(kept, "SELECT COUNT(*) FROM orders; SELECT COUNT(*) FROM audit; SELECT name FROM people;"+
		"SELECT id FROM docs ORDER BY VEC_DISTANCE_EUCLIDEAN(v, VEC_FromText('[1,2]')) LIMIT 1")
	if want := "0\n0\nemile\n8001"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
