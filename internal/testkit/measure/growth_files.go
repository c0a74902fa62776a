package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

const slowLogHead = "# User@Host: app[app] @  [10.0.0.1]\n# Thread_id: 13  Schema: shop  QC_hit: No\n" +
	"# Query_time: %f  Lock_time: 0.000059  Rows_sent: 1  Rows_examined: %d\nSET timestamp=%d;\n"

func (w *workshop) slowLog(_ context.Context, scale int) ([]trial, error) {
	forms := []string{
		"SELECT c, pad FROM orders_%c WHERE id BETWEEN %d AND 99 ORDER BY c",
		"UPDATE stock_%c SET note = 'reserved for %d', amount = amount - 1 WHERE sku = 'A-%[2]d'",
		"SELECT /* page %[2]d */ " + strings.Repeat("c.attribute, ", 20) + "id FROM customers_%[1]c c WHERE id = %[2]d",
		"INSERT INTO events_%c VALUES (%d, 'view')" + strings.Repeat(", (7, 'click')", 8),
	}
	var log []byte
	for i := 0; len(log) < scale*3<<20; i++ {
		log = fmt.Appendf(log, slowLogHead, w.random.Float64(), w.random.IntN(1e5), 1773284400+i/100)
		log = fmt.Appendf(log, forms[w.random.IntN(len(forms))]+";\n", 'a'+w.random.IntN(26), w.random.IntN(1e6))
	}
	path, err := w.write("slow.log", log)
	peer := []string{"pt-query-digest", "--no-version-check", path}
	return []trial{{name: "top, 30 MB of slow log", args: []string{"top", path}, peer: peer}}, err
}

// errorLogs adds the warnings of a busy server to what the nodes have logged at their start.
func (w *workshop) errorLogs(_ context.Context, scale int) ([]trial, error) {
	const aborted = "%s %d [Warning] Aborted connection %[2]d to db: 'shop' user: 'app' host: '10.0.0.%d' " +
		"(Got an error reading communication packets)\n"
	t := trial{name: "logs, 60 MB", args: []string{"logs"}, peer: []string{"grep", "--count", "WSREP"}, worstCode: 2}
	for _, n := range w.cluster.Nodes() {
		log := []byte(n.Log())
		for at := time.Now(); len(log) < scale*2<<20; at = at.Add(time.Duration(w.random.IntN(3)) * time.Second) {
			log = fmt.Appendf(log, aborted, at.Format(time.DateTime), w.random.IntN(1e6), w.random.IntN(250))
		}
		path, err := w.write(n.Name+".log", log)
		if err != nil {
			return nil, err
		}
		t.args, t.peer = append(t.args, path), append(t.peer, path)
	}
	return []trial{t}, nil
}

var stamp = regexp.MustCompile(`20\d\d-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)`)

func (w *workshop) recording(ctx context.Context, scale int) ([]trial, error) {
	path := filepath.Join(w.dir, fmt.Sprint(scale, ".gtr"))
	floor := []string{"zstd", "--test", "--quiet", path}
	bundle := append([]string{"bundle", "--since=4h", "--recording", path}, w.seed()...)
	return []trial{
		{name: "top, 3.5 h of recording", args: []string{"top", path}, peer: floor},
		{name: "top --compare, the same", args: []string{"top", "--compare=10m", path}, peer: floor},
		{name: "top, its last 10 minutes", args: []string{"top", "--since=10m", path}},
		{name: "bundle, all 3.5 h", args: bundle, peer: floor},
	}, w.repeatRecording(ctx, path, 60*scale, func(*model.Snapshot) {})
}

// repeatRecording repeats 21 seconds of the cluster under load, which then fill the time before now.
func (w *workshop) repeatRecording(ctx context.Context, path string, times int, edit func(*model.Snapshot)) error {
	if err := w.setLoad(ctx, true); err != nil {
		return err
	}
	args := append([]string{"record", "--for=20s"}, w.seed()...)
	text, err := exec.CommandContext(ctx, w.binary, args...).Output() //nolint:gosec // our own build
	if err := errors.Join(err, w.setLoad(ctx, false)); err != nil {
		return err
	}
	out, err := record.Append(path)
	if err != nil {
		return err
	}
	const lasts = 21 * time.Second
	for ago := time.Duration(times) * lasts; ago > 0 && err == nil; ago -= lasts {
		err = addSnapshots(out, edit, stamp.ReplaceAllFunc(text, func(old []byte) []byte {
			at, _ := time.Parse(time.RFC3339Nano, string(old))
			return at.Add(-ago).AppendFormat(nil, time.RFC3339Nano)
		}))
	}
	return errors.Join(err, out.Close())
}

func addSnapshots(out *record.Writer, edit func(*model.Snapshot), lines []byte) error {
	for line := range bytes.Lines(lines) {
		var s model.Snapshot
		if err := json.Unmarshal(line, &s); err != nil {
			return err
		}
		edit(&s)
		if err := out.Add(&s); err != nil {
			return err
		}
	}
	return nil
}

// clusters are simulated in this process, each by itself.
func (w *workshop) clusters(ctx context.Context, scale int) ([]trial, error) {
	const entry = "[clusters.c%d]\nseeds = [%q]\nuser = %q\npassword = %q\n"
	var simulated, listed []byte
	for n := range 5 * scale {
		sim, err := demo.Start(ctx, demo.Options{Seed: w.random.Uint64()})
		if err != nil {
			return nil, err
		}
		w.closers = append(w.closers, sim)
		simulated = fmt.Appendf(simulated, entry, n, sim.Addresses()[0], sim.User(), sim.Password())
	}
	for n := range 100 * scale {
		listed = fmt.Appendf(listed, entry, n, fmt.Sprintf("127.0.0.1:%d", 1+n), "monitor", "secret")
	}
	few, errFew := w.write("simulated.toml", simulated)
	many, errMany := w.write("listed.toml", listed)
	return []trial{
		{name: "config check, 1,000 clusters", args: []string{"config", "check", "--config", many}},
		{name: "check --all, 50 clusters", args: []string{"check", "--all", "--no-defaults", "--config", few}, worstCode: 2},
	}, errors.Join(errFew, errMany)
}
