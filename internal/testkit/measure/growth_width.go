package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// joined puts commas between the texts that a format makes of the numbers from 0.
func joined(format string, count int) string {
	texts := make([]string, count)
	for n := range texts {
		texts[n] = fmt.Sprintf(format, n)
	}
	return strings.Join(texts, ", ")
}

// slowLogShapes has statements as long as those of an ORM, each called ten times.
func (w *workshop) slowLogShapes(_ context.Context, scale int) ([]trial, error) {
	shapes, columns := 2000*scale, joined("t0.attribute%d", 10)
	var log []byte
	for i := range 10 * shapes {
		log = fmt.Appendf(log, slowLogHead, w.random.Float64(), w.random.IntN(1e5), 1773284400+i/100)
		log = fmt.Appendf(log, "SELECT %s, c%d FROM orders t0 WHERE id = %d;\n", columns, w.random.IntN(shapes), i)
	}
	path, err := w.write("slow.log", log)
	return []trial{{name: "top, slow log of 20,000 shapes", args: []string{"top", path}}}, err
}

// recordingShapes is equally long at both scales. It has more threads, which keep changing their shapes.
func (w *workshop) recordingShapes(ctx context.Context, scale int) ([]trial, error) {
	path := filepath.Join(w.dir, fmt.Sprint("shapes", scale, ".gtr"))
	return []trial{
		{name: "top, recording of 20,000 shapes", args: []string{"top", path}},
		{name: "bundle, the same", args: append([]string{"bundle", "--since=1h", "--recording", path}, w.seed()...)},
	}, w.repeatRecording(ctx, path, 20, func(s *model.Snapshot) {
		if s.Nodes[0].Sample == nil {
			return
		}
		list := &s.Nodes[0].Sample.Processes
		for thread := range uint64(15 * scale) { //nolint:gosec // it is positive
			list.Rows = append(list.Rows, model.Process{
				ID: 1e6 + thread, User: "app", Command: "Query", State: "Sending data",
				Query: fmt.Sprintf("SELECT c%d FROM orders WHERE id = 7", w.random.IntN(2000*scale)),
			})
		}
	})
}

// logFiles has a rotated file for each day.
func (w *workshop) logFiles(_ context.Context, scale int) ([]trial, error) {
	dir := filepath.Join(w.dir, fmt.Sprint("logs", scale))
	err, today := os.Mkdir(dir, 0o700), time.Now().Format(time.DateOnly)
	for _, n := range w.cluster.Nodes() {
		log := n.Log()
		for ago := range 30 * scale {
			dated := strings.ReplaceAll(log, today, time.Now().AddDate(0, 0, -ago).Format(time.DateOnly))
			path := filepath.Join(dir, fmt.Sprint(n.Name, ".log.", ago))
			err = errors.Join(err, os.WriteFile(path, []byte(dated), 0o600))
		}
	}
	return []trial{{name: "logs, 900 files", args: []string{"logs", dir}, worstCode: 2}}, err
}

// nodes is one simulated cluster.
func (w *workshop) nodes(ctx context.Context, scale int) ([]trial, error) {
	sim, err := demo.Start(ctx, demo.Options{Nodes: 5 * scale, Seed: w.random.Uint64()})
	if err != nil {
		return nil, err
	}
	w.closers = append(w.closers, sim)
	seeds := `"` + strings.Join(sim.Addresses(), `", "`) + `"`
	entry := fmt.Appendf(nil, "[clusters.wide]\nseeds = [%s]\nuser = %q\npassword = %q\n",
		seeds, sim.User(), sim.Password())
	path, err := w.write("nodes.toml", entry)
	check := []string{"check", "--all", "--no-defaults", "--config", path}
	return []trial{
		{name: "config check, 50 nodes", args: []string{"config", "check", "--config", path}},
		{name: "check --all, the same", args: check, worstCode: 2},
	}, err
}

func (w *workshop) accounts(ctx context.Context, scale int) ([]trial, error) {
	users := joined("tenant%d", 200*scale)
	return w.onWholeCluster("2,000 accounts"), w.change(ctx,
		"CREATE USER IF NOT EXISTS "+users+" WITH MAX_USER_CONNECTIONS 20", "GRANT SELECT ON tenants.* TO "+users)
}

func (w *workshop) columns(ctx context.Context, scale int) ([]trial, error) {
	count := 50 * scale
	err := w.change(ctx, "CREATE OR REPLACE DATABASE wide", "USE wide",
		"CREATE TABLE t (id INT PRIMARY KEY, "+joined("c%d INT DEFAULT 7", count)+")",
		"INSERT INTO t (id) SELECT seq FROM seq_1_to_2000")
	query := "SELECT " + joined("c%d", count) + " FROM t WHERE c1 = 3"
	return []trial{
		w.on("report, 500 columns", 2, "report", "--schema", "wide"),
		w.on("verify, the same", 0, "verify", "--table", "wide"),
		w.on("explain, the same", 0, "explain", "-D", "wide", "-e", query),
		w.on("ddl, the same", 2, "ddl", "-D", "wide", "-e", "ALTER TABLE t "+joined("MODIFY c%d BIGINT", count)),
	}, err
}

// splitTables has both sides give out the same ids in all tables, so that most other numbers equal an id of each.
func (w *workshop) splitTables(ctx context.Context, scale int) ([]trial, error) {
	const few = 20
	const table = "CREATE TABLE t%d (id INT AUTO_INCREMENT PRIMARY KEY, a INT, b INT, c INT)"
	kept, lost := w.cluster.Node(1), w.cluster.Node(3)
	filled := few
	if scale == scales[0] {
		tables := make([]string, few*scales[1])
		for n := range tables {
			tables[n] = fmt.Sprintf(table, n)
		}
		if err := w.split(ctx, lost, tables...); err != nil {
			return nil, err
		}
		filled = 0
	}
	fill := []string{"USE orders"}
	for n := filled; n < few*scale; n++ {
		fill = append(fill, fmt.Sprintf("INSERT INTO t%d SELECT NULL, seq, seq %% 7, 1990 + seq FROM seq_1_to_100", n))
	}
	return w.onLostWrites("200 tables", kept, lost), onAll(ctx, []*cluster.Node{kept, lost}, fill...)
}
