package verify

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// awkward is a table with the columns a and v, and a change to it that must be found.
type awkward struct {
	definition string // in brackets, with its options
	fill       string // the select list for a and v
	rows       int
	change     string // what follows UPDATE ... SET
	differing  int    // 0 if no key names the rows
	shown      string // part of the last server's value
}

const (
	numbers = "seq, seq"
	words   = "CONCAT(MD5(seq), '/page'), seq"
	seventh = "v = -1 WHERE v = 7"
)

var awkwardTables = map[string]awkward{
	"prefix":       {"(a VARCHAR(99), v INT, PRIMARY KEY (a(20)))", words, 25_000, seventh, 1, "-1"},
	"prefix_text":  {"(a TEXT, v INT, PRIMARY KEY (a(20)))", "IF(seq = 7, '', MD5(seq)), seq", 50, seventh, 1, "-1"},
	"prefix_blob":  {"(a BLOB, v INT, PRIMARY KEY (a(8)))", "UNHEX(MD5(seq)), seq", 50, seventh, 1, "-1"},
	"prefix_tail":  {"(a VARCHAR(99), v INT, PRIMARY KEY (a(20)))", words, 50, "a = CONCAT(a, 's') WHERE v = 7", 2, ""},
	"prefix_moved": {"(a TEXT, v INT NOT NULL, PRIMARY KEY (a(20)), KEY (v))", words, 5000, "v = 9999 WHERE v = 7", 1, "9999"},
	"prefix_huge":  {"(a TEXT, v INT, PRIMARY KEY (a(32)))", "REPEAT(MD5(seq), 99), seq", 50, seventh, 0, ""},
	"versioned":    {"(a INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING", numbers, 5000, seventh, 1, "-1"},
	"declared": {
		`(a INT PRIMARY KEY, v INT, s TIMESTAMP(6) AS ROW START, e TIMESTAMP(6) AS ROW END, PERIOD FOR SYSTEM_TIME (s, e))
 WITH SYSTEM VERSIONING`, numbers, 5000, seventh, 1, "-1",
	},
	"period": {
		`(a INT, v INT, s DATE DEFAULT '2020-01-01', e DATE DEFAULT '2021-01-01', PERIOD FOR p (s, e),
 PRIMARY KEY (a, p WITHOUT OVERLAPS))`, numbers, 5000, seventh, 1, "-1",
	},
	"not_null":    {"(a INT NOT NULL UNIQUE, v INT)", numbers, 5000, seventh, 1, "-1"},
	"hashed":      {"(a TEXT NOT NULL, v INT, UNIQUE (a) USING HASH)", words, 50, seventh, 1, "-1"},
	"descending":  {"(a INT, v INT, PRIMARY KEY (a DESC))", numbers, 5000, "v = -1 WHERE v IN (7, 4999)", 2, "-1"},
	"invisible":   {"(a INT INVISIBLE NOT NULL DEFAULT 0 PRIMARY KEY, v INT)", numbers, 50, seventh, 1, "-1"},
	"ignored":     {"(a INT NOT NULL, v INT, UNIQUE (v), KEY (a) /*M!100600 IGNORED */)", numbers, 50, seventh, 0, ""},
	"partitioned": {"(a INT PRIMARY KEY, v INT) PARTITION BY HASH (a) PARTITIONS 3", numbers, 5000, seventh, 1, "-1"},
	"gaps":        {"(a BIGINT PRIMARY KEY, v INT)", "seq * 3 + (seq DIV 4000) * 1e9, seq", 9000, "v = -1 WHERE v % 1000 = 0", 9, "-1"},
	"spread":      {"(a CHAR(40) PRIMARY KEY, v INT)", words, 30_000, "v = -1 WHERE v % 100 = 0", 300, "-1"},
	"at_limit":    {"(a INT PRIMARY KEY, v INT)", numbers, 5000, "v = -1 WHERE v % 5 = 0", maxDiffering, "-1"},
	"huge_keys":   {"(a TEXT, v INT, PRIMARY KEY (a(32)))", "REPEAT(MD5(seq), 70), seq", 1500, seventh, 0, ""},

	"empty":     {"(a INT PRIMARY KEY, v VARCHAR(9))", "seq, ''", 3, "v = NULL WHERE a = 2", 1, "NULL"},
	"space":     {"(a INT PRIMARY KEY, v VARCHAR(9) NOT NULL)", "seq, 'x'", 3, "v = 'x ' WHERE a = 2", 1, "'x '"},
	"capital":   {"(a INT PRIMARY KEY, v CHAR(9) NOT NULL)", "seq, 'x'", 3, "v = 'X' WHERE a = 2", 1, "'X'"},
	"floating":  {"(a INT PRIMARY KEY, v FLOAT NOT NULL)", "seq, 1", 3, "v = 1.0000001 WHERE a = 2", 1, "1.0000001"},
	"fraction":  {"(a INT PRIMARY KEY, v TIME(6) NOT NULL)", "seq, 1", 3, "v = 1.000001 WHERE a = 2", 1, ".000001"},
	"swapped":   {"(a INT PRIMARY KEY, v INT NOT NULL)", numbers, 2, "v = 3 - v", 2, "2"},
	"shifted":   {"(a VARCHAR(9) NOT NULL, v VARCHAR(9) NOT NULL)", "'1,1:2', '3'", 2, "a = '1', v = '2,1:3'", 0, ""},
	"long_text": {"(a INT PRIMARY KEY, v TEXT) CHARSET utf8mb4", "seq, REPEAT('ä', 9000)", 1, "v = INSERT(v, 5000, 1, 'ö')", 1, "äöä"},
	"long_blob": {"(a INT PRIMARY KEY, v LONGBLOB)", "seq, REPEAT('a', 1e6)", 1, "v = CONCAT(v, 'b')", 1, "6162 from byte 999989"},
	"long_null": {"(a INT PRIMARY KEY, v TEXT)", "seq, REPEAT('a', 99)", 1, "v = NULL", 1, "NULL"},
}

func plantAwkwardTables(ctx context.Context, t *testing.T, c *cluster.Cluster) {
	t.Helper()
	create, change := []string{"SET NAMES utf8mb4", "CREATE DATABASE odd", "USE odd"}, []string{"SET SESSION wsrep_on = OFF"}
	for name, a := range awkwardTables {
		name = "odd." + quote.Name(name)
		create = append(create, "CREATE TABLE "+name+a.definition,
			fmt.Sprintf("INSERT INTO %s (a, v) SELECT %s FROM seq_1_to_%d", name, a.fill, a.rows))
		change = append(change, "UPDATE "+name+" SET "+a.change)
	}
	err := errors.Join(c.Node(1).Exec(ctx, create...), c.Node(2).Exec(ctx, append(change, "SET wsrep_on = ON")...))
	if err != nil {
		t.Fatal(err)
	}
}

func TestRowsOfAwkwardTablesAreNamedAndConfirmedTogether(t *testing.T) {
	tier.Gate(t, tier.On105, tier.On118)
	c := cluster.Start(t, 2)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	plantAwkwardTables(ctx, t, c)
	rechecks := 0
	r := compared(ctx, t, c.Addresses(), false, func(o *Options) {
		t.Run("others are load and it is none itself", func(t *testing.T) { checkGauge(ctx, t, c, o) })
		if _, err := c.Load(ctx, cluster.LoadOptions{Threads: 2, Reads: -1, Items: 5, Pause: 50 * time.Millisecond}); err != nil {
			t.Fatal(err)
		}
		o.Progress = func(p Progress) {
			if p.Step != stepRecheck {
				return
			}
			if rechecks++; rechecks == 1 { // that table starts over, and the others are not disturbed
				if err := c.Node(1).Exec(ctx, "ALTER TABLE odd.not_null RENAME INDEX a TO b"); err != nil {
					t.Error(err)
				}
			}
		}
	})
	t.Logf("%d rechecks, %v", rechecks, r.Ended.Sub(r.Began))
	if rechecks > len(awkwardTables)/3 || len(r.Tables) != len(awkwardTables)+4 {
		t.Errorf("%d rechecks for %d tables", rechecks, len(r.Tables))
	}
	for _, table := range r.Tables {
		name, planted := strings.CutPrefix(table.Name, "odd.")
		want, history := awkwardTables[name], strings.Contains(awkwardTables[name].definition, "VERSIONING")
		if planted != (table.Verdict == Different) || table.Differing != want.differing || history != (len(table.Missing) > 0) {
			t.Errorf("%+v", table)
		} else if planted {
			checkExample(t, &table, &want)
		}
	}
}

// checkGauge reads the load without pauses, which is a flood of the comparison's own statements.
func checkGauge(ctx context.Context, t *testing.T, c *cluster.Cluster, o *Options) {
	t.Helper()
	r := &run{Options: *o, first: o.Latest()}
	defer r.close()
	r.selectServers()
	reaches := func(want float64) {
		for inARow := 0; inARow < 100; inARow++ {
			if load := r.gaugeLoad(ctx); ctx.Err() != nil {
				t.Fatalf("the load does not reach %v", want)
			} else if load != want {
				inARow = 0
			}
		}
	}
	reaches(0)
	reading, stop := context.WithCancel(ctx)
	var reader sync.WaitGroup
	defer reader.Wait()
	defer stop()
	reader.Go(func() { _ = c.Node(2).Exec(reading, "SELECT SLEEP(60)") })
	reaches(1)
}

func checkExample(t *testing.T, table *Table, want *awkward) {
	t.Helper()
	row := table.Examples[0]
	if table.Rows < int64(want.rows) || table.Rows > int64(want.rows+1) || (row.Key == "") != (want.differing == 0) {
		t.Errorf("%+v", table)
	}
	if want.shown == "" {
		return
	}
	if len(row.Cells) != 1 || !strings.Contains(row.Cells[0].Sides[1].Has, want.shown) {
		t.Errorf("%s does not show %s: %+v", table.Name, want.shown, row)
	} else if cut := strings.Contains(row.Cells[0].Sides[0].Has, cutMark); cut != strings.HasPrefix(table.Name, "odd.long") {
		t.Errorf("%s: %+v", table.Name, row)
	}
}
