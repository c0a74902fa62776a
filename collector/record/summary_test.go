package record_test

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

var (
	threeNodes = []string{"db1", "db2", "db3"}
	midnight   = modeltest.Noon.UTC().Truncate(longterm.Day)
)

func newSummary(t testing.TB) (record.History, *record.SummaryWriter) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return record.History(path), reopen(t, record.History(path))
}

func reopen(t testing.TB, h record.History) *record.SummaryWriter {
	t.Helper()
	w, err := record.AppendSummary(string(h))
	if err != nil {
		t.Fatal(err)
	}
	w.Lazy = true
	return w
}

// addMinutes writes minutes from a time on, in which db1 has so many queries a second.
func addMinutes(t *testing.T, w *record.SummaryWriter, from time.Time, queries ...float32) {
	t.Helper()
	for i, mean := range queries {
		at := from.Add(time.Duration(i) * time.Minute)
		nodes := map[string]longterm.Values{"db1": {metrics.Questions.String(): {Mean: mean, Seconds: 60}}}
		if err := w.Add(&longterm.Interval{From: at, To: at.Add(time.Minute), Watched: 60, Nodes: nodes}); err != nil {
			t.Fatal(err)
		}
	}
}

func read(t testing.TB, h record.History, q longterm.Query) []longterm.Interval {
	t.Helper()
	all, err := h.Read(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func everything(step time.Duration) longterm.Query {
	return longterm.Query{From: midnight.AddDate(-1, 0, 0), To: midnight.AddDate(9, 0, 0), Step: step, Work: true}
}

func TestEachStepHasEachMinuteOnceAndKeepsThePeak(t *testing.T) {
	h, w := newSummary(t)
	addMinutes(t, w, midnight.Add(-62*time.Minute), slices.Repeat([]float32{10}, 30)...)
	w = reopen(t, h) // after a gap
	addMinutes(t, w, midnight.Add(-2*time.Minute), 10, 370, 10, 10)
	for step, count := range map[time.Duration]int{time.Minute: 34, time.Hour: 4, longterm.Day: 3} {
		all := read(t, h, everything(step))
		sum := longterm.Sum(all)
		v, _ := sum.Value("db1", metrics.Questions)
		isRight := v.Peak == 370 && v.PeakAt == midnight.Add(-time.Minute).Unix() && math.Abs(float64(v.Mean)-700./34) < 0.01
		if len(all) != count || sum.Watched != 34*60 || !isRight {
			t.Errorf(
				"step %v: %d intervals, want %d; %v s watched, want 2040; queries %+v",
				step,
				len(all),
				count,
				sum.Watched,
				v,
			)
		}
	}
	points := make([]model.Real, 4)
	longterm.Columns(
		read(t, h, everything(time.Minute)),
		"db1",
		metrics.Questions,
		midnight.Add(-1),
		15*time.Minute,
		points,
	)
	if points[2].Known || !points[1].Known || !points[3].Known {
		t.Errorf("columns %v, want a gap only in the third", points)
	}
}

func TestACutFileLosesOnlyItsLastMinute(t *testing.T) {
	h, w := newSummary(t)
	addMinutes(t, w, midnight, 1, 2, 3)
	files, _ := filepath.Glob(record.SummaryPath(string(h)) + "/*")
	whole, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	for cut := 1; cut < len(whole)/3-2; cut += 7 {
		if err := os.WriteFile(files[0], whole[:len(whole)-cut], 0o600); err != nil {
			t.Fatal(err)
		}
		before := len(read(t, h, everything(time.Minute)))
		addMinutes(t, reopen(t, h), midnight.Add(5*time.Minute), 4)
		if after := len(read(t, h, everything(time.Minute))); before != 2 || after != 3 {
			t.Fatalf("cut by %d bytes: %d minutes and then %d, want 2 and 3", cut, before, after)
		}
	}
}

func TestAClockThatJumpsAheadRemovesNothing(t *testing.T) {
	h, w := newSummary(t)
	addMinutes(t, w, midnight.Add(-time.Minute), 1, 1)
	addMinutes(t, w, midnight.AddDate(5, 0, 0), 1)
	addMinutes(t, w, midnight.Add(time.Minute), 1)
	addMinutes(t, w, midnight.Add(longterm.Day), 1)
	if got := longterm.Sum(read(t, h, everything(longterm.Day))).Watched; got != 5*60 {
		t.Errorf("%v s are left, want 300", got)
	}
}

func TestOldDaysLoseTheirMinutesAndThenGo(t *testing.T) {
	h, w := newSummary(t)
	for day := -120; day <= 0; day++ {
		addMinutes(t, w, midnight.AddDate(0, 0, day), 1, 9)
	}
	all := read(t, h, everything(time.Minute))
	oldest, _ := all[0].Value("db1", metrics.Questions)
	if age := midnight.Sub(all[0].From); age < longterm.Kept || age > longterm.Kept+4*longterm.Day || oldest.Peak != 9 {
		t.Errorf("the oldest is %v old and has %+v, want just over 90 days and its peak", age, oldest)
	}
	twoWeeksAgo := midnight.Add(-2 * longterm.Week)
	if got := read(t, h, longterm.WorkOf(twoWeeksAgo, twoWeeksAgo.Add(time.Hour))); len(got) != 2 {
		t.Errorf("%d minutes of two weeks ago, want 2", len(got))
	}
}

func snapshotAt(second int, query string) *model.Snapshot {
	at := midnight.Add(time.Duration(second) * time.Second)
	nodes := modeltest.Healthy(0)
	for _, n := range nodes {
		n.Sample.At, n.Rates.Questions = at, model.R(100)
		n.Sample.Processes.Rows = []model.Process{{ID: 7, User: "shop_app", Command: "Query", Query: query}}
	}
	return &model.Snapshot{
		Version:  model.SnapshotVersion,
		Tick:     uint64(second),
		At:       at,
		Interval: time.Second,
		Nodes:    nodes,
	}
}

// recordSeconds does what the command does, with or without a summary.
func recordSeconds(t *testing.T, path string, from, to int, summed bool) {
	t.Helper()
	w, err := record.Append(path)
	if err != nil {
		t.Fatal(err)
	}
	var keeper *record.Keeper
	if summed {
		if keeper, err = record.Keep(t.Context(), path, true, func(err error) { t.Error(err) }); err != nil {
			t.Fatal(err)
		}
		defer keeper.Close()
	}
	for second := from; second < to; second++ {
		s := snapshotAt(second, "SELECT * FROM cards WHERE number = '4111740119283'")
		if summed {
			keeper.Add(s)
		}
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestARecordingIsTakenInOnceAndWithoutItsValues(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.gtr")
	recordSeconds(t, path, 1, 150, false)
	unsummed := longterm.Sum(read(t, record.History(path), everything(time.Hour)))
	recordSeconds(t, path, 300, 400, true)
	recordSeconds(t, path, 500, 530, false)
	recordSeconds(t, path, 600, 610, true)
	sum := longterm.Sum(read(t, record.History(path), everything(time.Hour)))
	if unsummed.Watched != 149 || sum.Watched != 149+100+30+10 || len(sum.Statements) != 1 {
		t.Errorf("%v s without a summary, want 149; %v s with it, want 289; statements: %+v",
			unsummed.Watched, sum.Watched, sum.Statements)
	}
	files, _ := filepath.Glob(record.SummaryPath(path) + "/*")
	packed, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	unzip, _ := zstd.NewReader(nil)
	defer unzip.Close()
	text, err := unzip.DecodeAll(packed, nil)
	leaks := bytes.Contains(text, []byte("4111740119283")) || bytes.Contains(text, []byte("shop_app"))
	if err != nil || leaks || !bytes.Contains(text, []byte("cards")) {
		t.Errorf("want the shape, and no value or account (%v):\n%s", err, text)
	}
}

// BenchmarkSummary opens each view of 90 days of three nodes with 140 long statements.
func BenchmarkSummary(b *testing.B) {
	h, w := newSummary(b)
	end := midnight.Add(20*time.Hour + 50*time.Minute)
	past := demo.NewPast(1, end, threeNodes)
	for at, step := end.Add(-longterm.Kept).Truncate(time.Hour), time.Hour; at.Before(end); at = at.Add(step) {
		if end.Sub(at) < 16*longterm.Day {
			step = time.Minute
		}
		in, recorded := past.Interval(at, step)
		if !recorded {
			continue
		}
		widen(&in)
		if err := w.Add(&in); err != nil {
			b.Fatal(err)
		}
	}
	files, _ := filepath.Glob(record.SummaryPath(string(h)) + "/*")
	size := int64(0)
	for _, name := range files {
		if info, err := os.Stat(name); err == nil {
			size += info.Size()
		}
	}
	for reach, step := range map[time.Duration]time.Duration{1: time.Minute, 30: time.Hour, 90: longterm.Day} {
		b.Run(fmt.Sprintf("graphs of %dd", reach), func(b *testing.B) {
			for b.Loop() {
				read(b, h, longterm.Query{From: end.Add(-reach * longterm.Day).Truncate(step), To: end, Step: step})
			}
			b.ReportMetric(float64(size)/1e6, "MB")
		})
	}
	const day = longterm.Day
	for _, length := range []time.Duration{2 * time.Hour, day, 4 * day, 7 * day, 45 * day} {
		b.Run(fmt.Sprint("changes of ", length), func(b *testing.B) {
			after := changes.Span{From: end.Add(-length), To: end}
			for b.Loop() {
				if _, err := changes.Between(b.Context(), h, after.Previous(), after); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// widen gives an interval as many statements and metrics as are kept.
func widen(in *longterm.Interval) {
	for i := len(in.Statements); i < 140; i++ {
		s, part := in.Statements[i%10], 1/float32(i)
		s.Text = strings.Replace(
			s.Text,
			" ",
			fmt.Sprintf(" c%x, ", i*2654435761),
			1,
		) + fmt.Sprintf(
			" and t%x.visible = ?",
			i*40503,
		)
		s.Seconds, s.Calls, s.Examined, s.Nodes = s.Seconds*part, s.Calls*part, s.Examined*part, nil
		for k, name := range threeNodes {
			s.Nodes = append(s.Nodes, longterm.NodeTime{Name: name, Seconds: s.Seconds / (2.9 + 0.1*float32(k))})
		}
		in.Statements = append(in.Statements, s)
	}
	for m := range metrics.All {
		if values := in.Nodes["db1"]; values[m.String()].Seconds == 0 {
			v := values[metrics.CPU.String()]
			v.Mean *= float32(m) / 7
			values[m.String()] = v
		}
	}
}
