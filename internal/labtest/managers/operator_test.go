package managers

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// podIncident is what a round does.
type podIncident struct {
	victims  []string
	crash    bool   // or else they are deleted
	operator string // runs, restarts or is suspended
	volume   string // of the first victim: stays, is lost, is rebuilt as printed, or is full
	backup   bool
}

func drawPodIncident(seed uint64) podIncident {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	pods := slices.Clone(operatorPods)
	random.Shuffle(len(pods), func(i, j int) { pods[i], pods[j] = pods[j], pods[i] })
	return podIncident{
		victims: pods[:1+random.IntN(3)], crash: random.IntN(2) == 0, backup: random.IntN(2) == 0,
		operator: pick("runs", "runs", "restarts", "is suspended"), volume: pick("stays", "stays", "stays", "is lost", "is rebuilt", "is full"),
	}
}

// trueCauses are the reasons why a pod may be down in the incident. Pods that find no Primary Component end or are
// killed, and the operator deletes them.
func (i *podIncident) trueCauses() []string {
	all := []string{
		"", model.CauseStopped, model.CauseAlone, model.CauseUnresolved, model.CausePodDeleted, model.CausePodWaits,
		model.CauseProbe, model.CauseProbeNonPrimary, model.CauseProbeSST, model.CauseExited, model.CauseKilled,
		model.CauseSameUUID, // a pod is back before the others have forgotten it
		model.CauseNotLast,  // the pod that it has bootstrapped is killed before the others are ready
	}
	if len(i.victims) > 1 {
		all = append(all, "no-donor") // the only other member already serves a joiner
	}
	if i.crash {
		all = append(all, model.CauseCrashed)
	}
	switch i.volume {
	case "is full":
		all = append(all, model.CauseSpace)
	case "is lost", "is rebuilt":
		all = append(all, model.CausePodRefused)
	}
	return all
}

// podRound is one incident, and somebody who does what galeratop prints.
type podRound struct {
	operatorSite
	podIncident
	home     string // keeps the answer to a question for later commands
	kept     string // the pod whose rows were chosen, if that was asked
	ran      map[string]time.Time
	backedUp time.Time
	full     bool
	story    []string
}

func (r *podRound) note(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if !slices.Contains(r.story, line) {
		r.story = append(r.story, line)
		r.Log(time.Now().Format(time.TimeOnly), line)
	}
}

func (r *podRound) run(line string) {
	out, err := exec.CommandContext(r.Context(), "sh", "-c", line).CombinedOutput()
	r.note("$ %s", line)
	if err != nil && !strings.Contains(line, " describe ") { // what it describes may have gone meanwhile
		r.Errorf("WRONG: a printed command fails: %s: %v: %s", line, err, out)
	}
}

func (r *podRound) galeratop(args ...string) program.Outcome {
	return labtest.CommandAt(r.T, r.home, nil, append(args, "--kube", r.namespace+"/db")...)
}

// keepMostRows answers the question whose rows are kept, as somebody would who has compared them.
func (r *podRound) keepMostRows(pods []string) {
	rows := map[string]int{}
	for _, pod := range pods {
		count, _ := r.shell(pod, asRoot+` -e "SELECT COUNT(*) FROM shop.orders"`)
		rows[pod], _ = strconv.Atoi(count)
	}
	r.kept = slices.MaxFunc(pods, func(a, b string) int { return rows[a] - rows[b] })
	r.note("rows: %v; %s is kept", rows, r.kept)
	x := program.InTerminalWith(r.T, nil, "recover", "--kube", r.namespace+"/db")
	if asks := func() bool { return strings.Contains(x.Text(), "side to keep") }; r.within(30*time.Second, asks) {
		_, _ = x.Screen.WriteString(r.kept + "\n")
		r.within(30*time.Second, func() bool { return len(x.Done) > 0 })
	}
	_ = x.Cmd.Process.Kill()
}

// lostItsDonor reports whether an outage is a broken transfer, and the kubelet has stopped its donor just before.
// The operator's recovery restarts donors too.
func (r *podRound) lostItsDonor(o model.Outage) bool {
	if o.Cause != model.CauseDonorLeft && o.Cause != model.CauseSSTBroke {
		return false
	}
	stops := r.kubectl("get", "events", "--field-selector=reason=Killing,involvedObject.name="+o.Donor,
		"-o", "jsonpath={.items[*].lastTimestamp}")
	return slices.ContainsFunc(strings.Fields(stops), func(stamp string) bool {
		at, err := time.Parse(time.RFC3339, stamp)
		return err == nil && !at.After(o.At) && o.At.Sub(at) < time.Minute
	})
}

func (r *podRound) check() *model.Snapshot {
	got := r.galeratop("check", "--format=json")
	s, err := model.ReadSnapshot([]byte(got.Out))
	if err != nil {
		r.Fatalf("check: %v: %+v", err, got)
	}
	r.note("check %d: %s", got.Code, s.Headline.Text)
	for _, o := range s.Outages {
		if o.Rivals == nil && o.State != model.OutageRestarted && !slices.Contains(r.trueCauses(), o.Cause) && !r.lostItsDonor(o) {
			r.Errorf("WRONG: a false cause is shown: %+v", o)
		}
	}
	if b := s.Backups; b != nil && b.Last != nil && !r.backedUp.IsZero() && !b.Last.Ended.Equal(r.backedUp) {
		r.note("backup: %+v", b.Last)
		if b.Last.Ended.After(r.backedUp.Add(2 * time.Second)) {
			r.Errorf("WRONG: the backup ended at %v, not at %v", r.backedUp, b.Last.Ended)
		}
	}
	return s
}

func (r *podRound) stage() {
	if r.backup {
		r.backedUp = r.backUp()
	}
	first := r.victims[0]
	if r.operator == "is suspended" {
		r.kubectl("patch", "mariadb", "db", "--type=merge", "-p", `{"spec": {"suspend": true}}`)
	}
	others := r.victims
	switch r.volume {
	case "is full":
		r.full = r.fill(first)
		r.note("the volume is small enough to be filled: %t", r.full)
	case "is lost":
		r.kubectl("delete", "pvc", "storage-"+first, "--wait=false")
		r.kubectl("delete", "pod", first, "--wait=false")
		others = others[1:]
	case "is rebuilt":
		s := r.check()
		for _, c := range playbook.Commands(playbook.Rebuild, s.Nodes[slices.Index(operatorPods, first)]) {
			r.run(c.Line)
		}
		others = others[1:]
	}
	var all sync.WaitGroup
	for _, pod := range others {
		if r.crash { // the first process of a container gets only the signals that it handles
			all.Go(func() { _, _ = r.shell(pod, "kill -s SEGV 1") })
		} else {
			r.kubectl("delete", "pod", pod, "--wait=false")
		}
	}
	all.Wait()
	if r.operator == "restarts" {
		time.Sleep(40 * time.Second) // a recovery has then begun, if one is needed
		const operator = "--selector=app.kubernetes.io/name=mariadb-operator"
		home := r.kubectl("get", "deployments", "--all-namespaces", operator, "-o", "jsonpath={.items[0].metadata.namespace}")
		r.kubectl("delete", "pod", "--namespace", home, operator, "--wait=false")
	}
}

// obey looks once, and does what is printed. It reports whether recover says that all is done.
func (r *podRound) obey() bool {
	s := r.check()
	isFull := func(o model.Outage) bool { return o.Cause == model.CauseSpace }
	if r.full && (len(s.FullDisks) > 0 || slices.ContainsFunc(s.Outages, isFull)) {
		r.note("room is made")
		r.makeRoom(r.victims[0])
		r.full = false
	}
	got := r.galeratop("recover", "--dry-run", "--json")
	var m walkthrough.MoveJSON
	if err := json.Unmarshal([]byte(got.Out), &m); err != nil {
		r.Fatalf("recover: %v: %+v", err, got)
	}
	r.note("recover %d, %s: %s: %s", got.Code, m.Situation, m.Name, m.Title)
	if got.Code == program.ExitAsk && strings.Contains(got.Out, " is dead") {
		r.Errorf("WRONG: it asks to declare a pod lost: %s", got.Out)
	}
	if m.Question != nil && m.Situation == "nameless" {
		r.keepMostRows(m.Question.Answers)
		return false
	}
	for _, c := range m.ByHand {
		if !c.Optional && time.Since(r.ran[c.Line]) > 2*time.Minute { // a person gives a command time to work
			r.ran[c.Line] = time.Now()
			r.run(c.Line)
		}
	}
	return got.Code == program.ExitOK
}

func (r *podRound) play() {
	r.home, r.ran = r.TempDir(), map[string]time.Time{}
	endWrites := r.write()
	defer endWrites()
	time.Sleep(3 * time.Second)
	r.stage()
	healed := r.within(10*time.Minute, func() bool {
		time.Sleep(10 * time.Second) // a look takes dozens of kubectl processes, and starved pods fail their probes
		return r.obey() && r.healthy()
	})
	confirmed := endWrites()
	if !healed {
		r.Fatalf("WRONG: a dead end:\n%s", r.kubectl("get", "pods,pvc,mariadb"))
	}
	if r.volume == "is lost" || r.volume == "is rebuilt" {
		delete(confirmed, r.victims[0]) // the others may have ended before they had applied its last rows
	}
	if r.kept != "" { // the question has said so
		maps.DeleteFunc(confirmed, func(through string, _ []string) bool { return through != r.kept })
	}
	for _, pod := range operatorPods {
		has := strings.Fields(r.sql(pod, "SET wsrep_sync_wait = 1; SELECT id FROM shop.orders"))
		for through, rows := range confirmed {
			if lost := slices.DeleteFunc(slices.Clone(rows), func(id string) bool { return slices.Contains(has, id) }); len(lost) > 0 {
				r.Errorf("WRONG: %s lacks %d of the %d rows that %s has confirmed", pod, len(lost), len(rows), through)
			}
		}
	}
	if r.full {
		r.makeRoom(r.victims[0])
	}
	r.kubectl("delete", "physicalbackups", "--all", "--cascade=foreground")
	r.kubectl("delete", "pvc", "nightly", "--ignore-not-found", "--wait=false")
}

func TestUnderMariaDBOperatorWhoeverObeysHealsTheCluster(t *testing.T) {
	tier.OnRequest(t, tier.WithOperator)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	seeds := program.Seeds(t, 10)
	tls := seeds[0]%2 == 0
	site := newOperatorSite(t, tls)
	for _, seed := range seeds {
		if !site.healthy() {
			site.kubectl("delete", "namespace", site.namespace, "--wait=false")
			site = newOperatorSite(t, tls)
		}
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			r := &podRound{operatorSite: operatorSite{t, site.namespace}, podIncident: drawPodIncident(seed)}
			r.note("%+v", r.podIncident)
			r.play()
		})
	}
}
