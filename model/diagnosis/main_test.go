package diagnosis

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	cmdline "flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/agree"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

var update = cmdline.Bool("update", false, "rewrite the golden files of findings and titles")

// examples is the golden file with one full finding per rule. The UI tests render it.
var examples = filepath.Join("../..", "testdata", "findings.json")

// optional is set in the rounds that a plain go test leaves out. The examples must not depend on them.
var optional bool

func randomRounds(yield func(int) bool) {
	for round := 0; round < testkit.ShortCount(200) && yield(round); round++ {
		optional = round+1 >= 25
	}
	optional = false
}

// TestMain records what the rules find. After a full run, every rule must have fired and the golden files must match.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // little outlives a snapshot
	recorder := recordFindings()
	code := m.Run()
	if code == 0 && allRan() {
		if err := errors.Join(recorder.check(), checkTitles(), forgottenMarks(), unprovenHarm()); err != nil {
			fmt.Println(err)
			code = 1
		}
	}
	os.Exit(code)
}

func allRan() bool {
	for _, name := range []string{"test.run", "test.skip", "test.fuzz", "test.bench", "test.list"} {
		if f := cmdline.Lookup(name); f != nil && f.Value.String() != "" {
			return false
		}
	}
	return !testing.Short()
}

// findingRecorder keeps, for each rule, the finding whose JSON sorts first, so that the order of tests and nodes does
// not matter.
type findingRecorder struct {
	mutex sync.Mutex
	found map[string]string
}

func recordFindings() *findingRecorder {
	l := &findingRecorder{found: make(map[string]string)}
	for _, table := range ruleTables {
		for i := range table {
			find, r := table[i].Find, &table[i]
			table[i].Find = func(v *rule.View) []model.Finding {
				defer exitOnPanic()
				out := find(v)
				for _, f := range out {
					l.add(r, mark.Finding(graded(f, step.Allowed(&f))))
					checkHarm(r.ID, v, f)
					checkMarks(r.ID, v, f)
					if err := agree.Check(v.Snapshot, r.ID, &f); err != nil {
						harmful.Store(err.Error(), true)
					}
				}
				return out
			}
		}
	}
	return l
}

// exitOnPanic fails the run. The diagnosis would make a finding of a rule's panic, which not every test would notice.
func exitOnPanic() {
	if value := recover(); value != nil {
		fmt.Printf("a rule panics: %v\n%s", value, debug.Stack())
		os.Exit(1)
	}
}

func (l *findingRecorder) add(r *rule.Rule, f model.Finding) {
	f.Rule, f.Since = r.ID, time.Time{}
	if f.Level == model.LevelOK {
		f.Level = r.Level
	}
	f.Kind = cmp.Or(f.Kind, r.Kind)
	text, err := json.Marshal(f)
	if err != nil {
		panic(err)
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if old, ok := l.found[r.ID]; !optional && (!ok || string(text) < old) {
		l.found[r.ID] = string(text)
	}
}

func (l *findingRecorder) check() error {
	var all []json.RawMessage
	for _, r := range Rules() {
		text, ok := l.found[r.ID]
		if !ok {
			return fmt.Errorf("no test makes the rule %s find anything", r.ID)
		}
		all = append(all, json.RawMessage(text))
	}
	slices.SortFunc(all, func(a, b json.RawMessage) int { return cmp.Compare(ruleOf(a), ruleOf(b)) })
	text, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		return err
	}
	return checkGolden(examples, append(text, '\n'))
}

func checkGolden(path string, text []byte) error {
	if *update {
		return os.WriteFile(path, text, 0o600)
	}
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if !bytes.Equal(old, text) {
		return fmt.Errorf("%s is not what the rules find now; go test ./model/diagnosis -update writes it: %s", path, firstDifference(string(old), string(text)))
	}
	return nil
}

func ruleOf(text json.RawMessage) string {
	var f model.Finding
	_ = json.Unmarshal(text, &f)
	return f.Rule
}

func firstDifference(a, b string) string {
	x, y := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			return fmt.Sprintf("line %d: %q, now %q", i+1, x[i], y[i])
		}
	}
	return "one is longer"
}
