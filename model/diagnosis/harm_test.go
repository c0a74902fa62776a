package diagnosis

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

// needs has, for each kind of harm, a pattern for the name of the evidence that allows it.
type needs map[harm.Kind]string

const (
	deadlock = "wait for each other"
	culprit  = "holds the lock|heaviest statement|child process|longest wait|" + deadlock
	hung     = "in uninterruptible sleep|" + deadlock
	inPool   = ".*, pool .*"
	forked   = "error log.*|its data"
)

var (
	heldUp = needs{
		harm.Kill:    culprit + "|waits in between",
		harm.Restart: "waiting for space|pauses the writers|" + hung, harm.Remove: "waiting for space",
	}
	twoSides = needs{harm.Restart: "wsrep_incoming_addresses", harm.Remove: "wsrep_incoming_addresses"}
)

// proofs lists all advice that can hurt, by rule. For a possible cause, only the likeliest holder may be killed.
var proofs = map[string]needs{
	"no-writes":               heldUp,
	"ddl-stall":               {harm.Kill: "runs on|" + culprit, harm.Restart: "pauses the writers|" + deadlock},
	"flow-control":            heldUp,
	"flow-control-standstill": heldUp,
	"read-lock":               heldUp,
	"host-wait":               {harm.Kill: "child process", harm.Restart: hung},
	"clients-wait":            {harm.Kill: "longest wait", harm.Restart: "pauses the writers"},
	"disk-full":               {harm.Restart: "waiting for space", harm.Remove: "waiting for space"},
	"copy-kept":               {harm.Remove: "copy"},
	"no-room":                 {harm.Remove: "df of the data directory"},
	"certification-hung":      {harm.Restart: "longest wait"},
	"zombie":                  {harm.Restart: "wsrep_last_committed"},
	"joiner-stuck":            {harm.Restart: "donors"},
	"idle-transaction":        {harm.Kill: "transaction"},
	"history-list":            {harm.Kill: "transaction"},
	"memory-limit":            {harm.Restart: "growth of the server"},
	"connections":             {harm.Kill: "connections"},
	"clients-queue":           {harm.Kill: "the queue moves"},
	"saturated":               {harm.Kill: "heaviest statement"},
	"statement-changed":       {harm.Kill: "heaviest statement"},
	"pool-full":               {harm.Kill: "(idle )?connections( that run the statement)?"},
	"long-statement":          {harm.Kill: "copies"},
	"turns-away":              {harm.Restart: "wsrep_ready", harm.Kill: "connections"},

	"split-brain":         twoSides,
	"founded-alone":       twoSides,
	"founded-anew":        {harm.Restart: "seqno in the old history"},
	"apart":               {harm.Restart: forked + "|given up", harm.Bootstrap: forked},
	"evicted":             {harm.Restart: "error log", harm.Remove: "error log"},
	"silent":              {harm.Restart: "answers", harm.Rebuild: forked, harm.Remove: "killed by|its pod"},
	"held":                {harm.Remove: "drop-in of its unit"},
	"unsteady-member":     {harm.Restart: "dropped out of the Primary Component|was the only node to answer late"},
	"flapping":            {harm.Restart: "dropped out of the Primary Component"},
	"nameless":            {harm.Restart: "wsrep_cluster_state_uuid", harm.Bootstrap: "wsrep_cluster_state_uuid"},
	"no-primary":          {harm.Bootstrap: "wsrep_last_committed"},
	"unreplicated":        {harm.Restart: "wsrep_on", harm.Remove: "wsrep_on", harm.Rebuild: "wsrep_on"},
	"name-shared":         {harm.Restart: "wsrep_node_name"},
	"certificate-expired": {harm.Restart: "certificate .*", harm.Bootstrap: "certificate .*"},

	"misrouted":    {harm.Kill: inPool},
	"no-node-left": {harm.Kill: inPool},
	"two-writers":  {harm.Kill: inPool},

	"link-broken":   {harm.Rebuild: "error (1236|13114)", harm.Remove: "error 1593", harm.Restart: "error 1593"},
	"link-filtered": {harm.Rebuild: "filters"},
	"errant-writes": {harm.Rebuild: "own transactions"},
	"logs-purged":   {harm.Rebuild: "oldest binary log"},
	"partial-log":   {harm.Rebuild: "log_slave_updates", harm.Restart: "log_slave_updates"},
	"replica-lags":  {harm.Kill: "holds the lock"},
}

// hurtingActions are those of the actions that findings offer.
var hurtingActions = map[string]harm.Kind{"kill-connection": harm.Kill, "kill-query": harm.Kill, "drain-kill": harm.Kill}

// unproven returns the kinds of harm that a finding advises without the right to.
func unproven(id string, f *model.Finding) []harm.Kind {
	kinds := harm.In(graded(*f, step.Allowed(f)).Do...)
	if kind, hurts := hurtingActions[f.Action]; hurts {
		kinds = append(kinds, kind)
	}
	return slices.DeleteFunc(kinds, func(kind harm.Kind) bool {
		needed := regexp.MustCompile("^(" + proofs[id][kind] + ")$")
		proves := func(e model.Evidence) bool { return needed.MatchString(e.Variable) }
		if kind == harm.Kill && f.Thread != 0 && len(f.Rivals) > 0 { // the one guess that is offered, as such
			return slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool { return e.Variable == "may hold the lock" })
		}
		return len(f.Rivals) == 0 && slices.ContainsFunc(f.Evidence, proves)
	})
}

// From every finding of every test: the set of complaints, of steps, and of findings that were looked at.
var harmful, advised, weighed sync.Map

func checkHarm(id string, v *rule.View, draft model.Finding) {
	key := strings.Map(noDigit, fmt.Sprint(id, draft.Do, draft.Advice, draft.Rivals, draft.Action, draft.Evidence))
	if _, done := weighed.LoadOrStore(key, true); done {
		return
	}
	if len(draft.Do) > 0 && len(draft.Advice) > 0 {
		harmful.Store(id+" writes both Do and Advice; use step.Set or step.Add for: "+draft.Do[0], true)
	}
	f := mark.Finding(step.Render(draft, step.Allowed(&draft)))
	for i := range f.Do {
		advised.Store(f.Do[i], true)
		if harm.In(f.Do[i]) != nil && !slices.ContainsFunc(f.Steps, func(s model.Step) bool { return s.Do == i }) {
			harmful.Store(id+" does not declare the effect of: "+f.Do[i], true)
		}
		for _, o := range v.Snapshot.Whole().Outages { // the table of log causes tests their proof itself
			f.Do[i] = strings.TrimSuffix(f.Do[i], o.Cure)
		}
	}
	for _, kind := range unproven(id, &f) {
		var rows []string
		for _, e := range f.Evidence {
			rows = append(rows, e.Variable)
		}
		slices.Sort(rows)
		harmful.Store(fmt.Sprintf("%s (%s) advises %s with only %q", id, model.GradeOf(f.Rivals), kind,
			slices.Compact(rows)), true)
	}
}

// unprovenHarm also reads the rules' source, so that advice cannot escape by having no test.
func unprovenHarm() error {
	var errs []error
	for complaint := range harmful.Range {
		errs = append(errs, fmt.Errorf("%v", complaint))
	}
	var seen strings.Builder
	for step := range advised.Range {
		fmt.Fprintln(&seen, step)
	}
	files, err := filepath.Glob("*/*.go")
	errs = append(errs, err)
	for _, file := range files {
		if !strings.HasSuffix(file, "_test.go") {
			errs = append(errs, untestedAdvice(file, seen.String()))
		}
	}
	return errors.Join(errs...)
}

var placeholder = regexp.MustCompile(`%[a-z]|\{\w+\}`)

func untestedAdvice(file, seen string) error {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		return err
	}
	for node := range ast.Preorder(parsed) {
		literal, ok := node.(*ast.BasicLit)
		if !ok {
			continue
		}
		text, _ := strconv.Unquote(literal.Value)
		missing := func(part string) bool { return !strings.Contains(seen, part) }
		isSentence := strings.Contains(text, " ") && (strings.HasSuffix(text, ".") || unicode.IsUpper(rune(text[0])))
		if isSentence && harm.In(text) != nil && slices.ContainsFunc(placeholder.Split(text, -1), missing) {
			err = errors.Join(err, fmt.Errorf("%s: no test shows the evidence for %q", file, text))
		}
	}
	return err
}

func TestAdviceThatCanHurtNeedsItsEvidence(t *testing.T) {
	kill, holder := []string{"Kill that connection."}, []model.Evidence{{Variable: "holds the lock"}}
	for name, c := range map[string]struct {
		rule    string
		finding model.Finding
		allowed bool
	}{
		"with evidence":  {"read-lock", model.Finding{Do: kill, Evidence: holder}, true},
		"without":        {"read-lock", model.Finding{Do: kill}, false},
		"as an action":   {"read-lock", model.Finding{Action: "kill-connection"}, false},
		"another rule":   {"clock-skew", model.Finding{Do: kill, Evidence: holder}, false},
		"another harm":   {"read-lock", model.Finding{Do: []string{"Restart db1."}, Evidence: holder}, false},
		"for a guess":    {"read-lock", model.Finding{Do: kill, Evidence: holder, Rivals: []model.Rival{{}}}, false},
		"inside a rival": {"read-lock", model.Finding{Evidence: holder, Rivals: []model.Rival{{Check: kill[0]}}}, false},
	} {
		if got := unproven(c.rule, &c.finding); (len(got) == 0) != c.allowed {
			t.Errorf("%s: unproven are %v", name, got)
		}
	}
	if untestedAdvice(filepath.Join("load", "stop_lock.go"), "") == nil {
		t.Error("advice that no test has reached goes unnoticed")
	}
}
