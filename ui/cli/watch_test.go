package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// snapshotWith returns a snapshot with one critical finding, or none if rule is empty.
func snapshotWith(second int, rule, title string) *model.Snapshot {
	s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(second) * time.Second), Cluster: "shop", Nodes: modeltest.Healthy(second)}
	if rule != "" {
		s.Findings = []model.Finding{{Rule: rule, Level: model.LevelCritical, Kind: model.KindFault, Title: title}}
		s.Headline = model.Headline{Level: model.LevelCritical, Text: title}
	}
	return s
}

func TestOnlyALastingChangeOfVerdictIsPrinted(t *testing.T) {
	var w debouncer
	var said []string
	for second, rule := range strings.Fields("- - - - - a - - - a a a a a a a b b b b -") {
		s := snapshotWith(second, strings.Trim(rule, "-"), fmt.Sprintf("writes are held for %d s", second))
		if v := verdictOf(s, &config.Target{}); w.changed(s, v) {
			said = append(said, fmt.Sprint(second, " ", v.about.Rule))
		}
	}
	if got := strings.Join(said, ", "); got != "2 , 11 a, 18 b" {
		t.Errorf("said at %s", got)
	}
}

func TestAVerdictIsPrintedEvenIfANodeNeverSettles(t *testing.T) {
	var w debouncer
	for second := range 60 {
		s := snapshotWith(second, "", "")
		s.Looking = true
		if w.changed(s, verdictOf(s, &config.Target{})) {
			return
		}
	}
	t.Error("nothing was said in a minute")
}

// runWatching runs check --watch until the test has read enough of its lines.
func runWatching(t *testing.T, sim *demo.Cluster, args []string, read func(next func() string)) (code int) {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	in, out := io.Pipe()
	done := make(chan int, 1)
	go func() {
		a := New(Setup{In: strings.NewReader(""), Out: out, Err: io.Discard, Dial: sim.Dial})
		done <- a.Run(ctx, append([]string{"check", "--watch"}, args...))
		_ = out.CloseWithError(errors.New("it has ended"))
	}()
	lines := bufio.NewScanner(in)
	read(func() string {
		if !lines.Scan() {
			t.Fatalf("no further line: %v", lines.Err())
		}
		return lines.Text()
	})
	interrupt()
	return <-done
}

func TestWatchPrintsANewVerdictWhenANodeCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		code := runWatching(t, sim, []string{"--format", "json", "-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0]}, func(next func() string) {
			var before, after verdictChange
			if err := json.Unmarshal([]byte(next()), &before); err != nil {
				t.Fatal(err)
			}
			if err := sim.Do(demo.Action{Do: demo.Crash, Node: "db2"}); err != nil {
				t.Fatal(err)
			}
			if err := json.Unmarshal([]byte(next()), &after); err != nil {
				t.Fatal(err)
			}
			if before.Level != "ok" || after.Level == "ok" || after.Rule == "" || !after.At.After(before.At) {
				t.Errorf("%+v, then %+v", before, after)
			}
		})
		if code != 0 {
			t.Errorf("exit %d", code)
		}
	})
}

func TestPerformanceDataIsWhatAPluginPrints(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		got := runWithDialer(t, sim.Dial, "check", "--format", "nagios", "-u", sim.User(),
			"--password="+sim.Password(), sim.Addresses()[0])
		text, data, found := strings.Cut(strings.TrimSuffix(got.Out, "\n"), "|")
		if !found || strings.Contains(data, "|") || !strings.HasPrefix(text, "GALERA OK - ") {
			t.Fatalf("%+v", got)
		}
		values := map[string]string{}
		for one := range strings.FieldsSeq(data) {
			if !performanceForm.MatchString(one) {
				t.Errorf("%s is no performance data", one)
			}
			label, value, _ := strings.Cut(one, "=")
			values[label] = value
		}
		if values["synced"] != "3;;;0;3" || values["problems"] != "0;;;0" || values["paused"] == "" || values["recv_queue"] == "" {
			t.Errorf("%v", values)
		}
		if testkit.Whole() { // the parser of the monitoring plugins themselves
			const count = `print scalar(() = Monitoring::Plugin::Performance->parse_perfstring($ARGV[0]))`
			out, err := exec.Command("perl", "-MMonitoring::Plugin::Performance", "-e", count, data).CombinedOutput()
			if err != nil || string(out) != strconv.Itoa(len(values)) {
				t.Errorf("of %d values it reads %s: %v", len(values), out, err)
			}
		}
	})
}

// performanceForm follows the plugin guidelines: label=value[unit];[warn];[crit];[min];[max].
var performanceForm = regexp.MustCompile(`^[a-z_]+=-?[0-9.]+(s|us|ms|%|B|KB|MB|TB|c)?(;[0-9.]*){0,4}$`)

func TestACheckThatRunsOutOfTimeIsUnknown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		// A verdict takes three samples, half a second apart.
		if got := runWithDialer(t, sim.Dial, "check", "--timeout", "200ms", "-u", sim.User(),
			"--password="+sim.Password(), sim.Addresses()[0]); got.Code != exitUnknown {
			t.Errorf("%+v", got)
		}
	})
}
