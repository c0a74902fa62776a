package ddl

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

var mariaDB123 = Server{Flavour: model.FlavourMariaDB, Release: 120303}

func changeOf(t *testing.T, server Server, shown, clauses string) Change {
	t.Helper()
	table, err := ParseTable("d", shown)
	must(t, err)
	s, err := Parse("ALTER TABLE t "+clauses, "d", server)
	must(t, err, clauses)
	return s.Apply(table, server)
}

// The results are those of MariaDB 11.8.
func TestAVectorIndexMakesAChangeOfIndexesACopy(t *testing.T) {
	const shown = "CREATE TABLE `t` (`id` int NOT NULL, `n` int, `v` vector(3) NOT NULL, PRIMARY KEY (`id`), " +
		"KEY `n` (`n`), VECTOR KEY `v` (`v`) `M`='8' `distance`='cosine') ENGINE=InnoDB"
	for clauses, want := range map[string]Algorithm{
		"ADD INDEX (n, id)": Copy, "DROP INDEX n": Copy, "DROP INDEX v": Copy, "DROP v": Copy, "ADD x int": Instant,
		"RENAME INDEX n TO m": Instant, "FORCE": InPlace,
	} {
		if c := changeOf(t, mariaDB123, shown, clauses); c.Algorithm != want || c.Index != nil {
			t.Errorf("%s: got %s (%s), want %s", clauses, c.Algorithm, c.Reason, want)
		}
	}
	for _, clauses := range []string{"ADD VECTOR INDEX (v)", "MODIFY v vector(3)", "DROP INDEX v, ADD VECTOR (n)"} {
		if changeOf(t, mariaDB123, shown, clauses).Rejection == nil {
			t.Errorf("%s is not refused", clauses)
		}
	}
}

func TestAPartThatIsNotUnderstoodLeavesTheRestKnown(t *testing.T) {
	const shown = "CREATE TABLE `t` (`id` int NOT NULL, `x` hologram(1,2) NOT NULL, `n` int, PRIMARY KEY (`id`), " +
		"BLOOM KEY `b` (`n`,`x`), KEY `x` (`x`)) ENGINE=InnoDB WITH WINGS"
	table, err := ParseTable("d", shown)
	must(t, err)
	columns, indexes := namesOf(table.Columns), namesOf(table.Indexes)
	if !slices.Equal(columns, []string{"id", "x", "n"}) || !slices.Equal(indexes, []string{"PRIMARY", "x"}) {
		t.Errorf("got the columns %q and the indexes %q", columns, indexes)
	}
	if c := changeOf(t, mariaDB123, shown, "ADD y int"); len(table.Unread) != 3 || c.Algorithm != Unknown {
		t.Errorf("got %s with %q unread", c.Algorithm, table.Unread)
	}
}

func TestATriggerMayHaveSeveralEvents(t *testing.T) {
	const sql = "CREATE TRIGGER g BEFORE INSERT OR UPDATE ON t FOR EACH ROW SET NEW.n = 1"
	s, err := Parse(sql, "d", mariaDB123)
	must(t, err)
	if _, err := Parse(sql, "d", mariaDB1011); err == nil || !slices.Equal(s.Object.Fires, []Kind{Insert, Update}) {
		t.Errorf("got %v, and on 10.11 the error %v", s.Object.Fires, err)
	}
}

// The results are those of MariaDB 10.11 and 11.8.
func TestAForeignKeyPinsTheTypesOfItsColumns(t *testing.T) {
	const shown = "CREATE TABLE `t` (`k` varchar(10) NOT NULL, `up` varchar(10), `z` char(4), `n` int, `o` char(9), " +
		"PRIMARY KEY (`k`), KEY (`up`), KEY (`z`), KEY (`n`), CONSTRAINT `own` FOREIGN KEY (`up`) REFERENCES `t` (`k`), " +
		"CONSTRAINT `fz` FOREIGN KEY (`z`) REFERENCES `p` (`z`), " +
		"CONSTRAINT `fn` FOREIGN KEY (`n`) REFERENCES `p` (`n`) ON DELETE SET NULL) ENGINE=InnoDB DEFAULT CHARSET=latin1"
	for clauses, refused := range map[string]bool{
		"CONVERT TO CHARACTER SET utf8mb4": true, "CONVERT TO CHARACTER SET latin1": false, "CHARSET utf8mb4": false,
		"MODIFY z char(5)": true, "MODIFY z char(4) COLLATE latin1_bin": true, "MODIFY z char(4) NOT NULL": false,
		"MODIFY k varchar(20)": true, "MODIFY n int(5)": false, "MODIFY n int NOT NULL": true,
		"CHANGE z y char(4)": false, "CHANGE z y char(4), MODIFY o int": true,
		"MODIFY z char(5), DROP FOREIGN KEY fz":                               false,
		"ADD x text, ADD FOREIGN KEY (x) REFERENCES p (z)":                    true,
		"ADD x char(9) CHARSET utf8mb4, ADD FOREIGN KEY (x) REFERENCES t (k)": true,
		"ADD x char(9), ADD FOREIGN KEY (x) REFERENCES t (k)":                 false,
	} {
		if got := changeOf(t, mariaDB1011, shown, clauses).Rejection; (got != nil) != refused {
			t.Errorf("%s: got %v", clauses, got)
		}
	}
}

// The results are those of MariaDB 11.8.
func TestWhatOtherPartsOfATableForbidIsNotCalledPossible(t *testing.T) {
	const shown = "CREATE TABLE `t` (`id` varchar(100) NOT NULL, `a` varchar(9), `b` varchar(9), `n` int, " +
		"`e` enum('é','e') COLLATE utf8mb4_bin, `v` vector(3) NOT NULL, PRIMARY KEY (`id`), FULLTEXT KEY `f` (`a`,`b`), " +
		"CONSTRAINT `k` CHECK (`n` > 0 and `id` <> `a`)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4"
	for _, clauses := range []string{
		"ADD FOREIGN KEY (n) REFERENCES p (n) ON UPDATE CASCADE", "ADD VECTOR INDEX (v)",
		"MODIFY b varchar(9) CHARSET latin1", "MODIFY id varchar(100) COLLATE utf8mb4_unicode_ci",
		"ADD x varchar(9) CHARSET latin1 DEFAULT '日本'", "ADD x vector(3) DEFAULT 'a'",
		"CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci", "ADD FOREIGN KEY (e) REFERENCES t (id)",
	} {
		if c := changeOf(t, mariaDB123, shown, clauses); c.Rejection == nil && c.Algorithm != Unknown {
			t.Errorf("%s: got %s", clauses, c.Algorithm)
		}
	}
}
