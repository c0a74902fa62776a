package serve

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// server is the truth about one node of a world.
type server struct {
	name      string
	running   bool
	primary   bool
	view      []string // "" is an arbitrator
	viewID    int64
	history   string
	state     model.State
	started   time.Time
	seqno     int64
	frozen    bool  // it applies nothing
	writes    int64 // a second
	weight    int64
	variables map[string]string
}

// world is a cluster that changes only as a test says.
type world struct {
	now     time.Time
	servers []*server
	views   int64
}

// newWorld has Synced nodes, db1 the oldest.
func newWorld(size int) *world {
	w := &world{now: modeltest.Noon}
	for i := range size {
		w.servers = append(w.servers, &server{
			name: fmt.Sprint("db", i+1), running: true, history: "u", state: model.StateSynced, seqno: 100, weight: 1,
			started: w.now.Add(time.Duration(i-size) * time.Minute), variables: map[string]string{},
		})
	}
	w.form(true, w.names()...)
	return w
}

func (w *world) names() (names []string) {
	for _, s := range w.servers {
		names = append(names, s.name)
	}
	return names
}

func (w *world) db(name string) *server { return w.servers[slices.Index(w.names(), name)] }

// form gives the members a new view. The others have not noticed.
func (w *world) form(primary bool, members ...string) {
	w.views++
	for _, s := range w.servers {
		if slices.Contains(members, s.name) {
			if !s.running {
				s.running, s.started, s.variables = true, w.now, map[string]string{}
			}
			s.primary, s.view, s.viewID = primary, members, w.views
		}
	}
}

// together returns the running members of the server's view.
func (w *world) together(s *server) []*server {
	return slices.DeleteFunc(slices.Clone(w.servers), func(o *server) bool { return !o.running || o.viewID != s.viewID })
}

func (w *world) groupWrites(s *server) (sum int64) {
	for _, o := range w.together(s) {
		sum += o.writes
	}
	return sum
}

func (w *world) second() {
	w.now = w.now.Add(time.Second)
	for _, s := range w.servers {
		if s.running && s.primary && !s.frozen {
			s.seqno += w.groupWrites(s)
		}
	}
}

func (w *world) sample(s *server) *model.Node {
	n := modeltest.NonPrimary(s.name, s.view...)
	if s.primary {
		n = modeltest.AtPosition(modeltest.Answering(s.name, model.Primary, s.state, slices.Clone(s.view)...), s.history, s.seqno)
		weight := int64(0)
		for _, name := range s.view {
			if name == "" {
				weight++
			} else {
				weight += w.db(name).weight
			}
		}
		n.Sample.Status.ConfID, n.Sample.Status.ClusterWeight = model.N(s.viewID), model.N(weight)
	}
	n.Sample.Status.GcommUUID = fmt.Sprint(s.name, s.started.Unix())
	modeltest.WithWeight(n, strconv.FormatInt(s.weight, 10))
	for name, value := range s.variables {
		modeltest.Set(n, name, value)
	}
	n.Sample.Slow.Variables.At = w.now
	n.Sample.Status.RecvQueue = model.N(0)
	for _, o := range w.together(s) {
		n.Sample.Status.RecvQueue.V = max(n.Sample.Status.RecvQueue.V, o.seqno-s.seqno)
	}
	n.Sample.At, n.Sample.Status.Uptime = w.now, model.N(int64(w.now.Sub(s.started).Seconds()))
	n.Rates = model.Rates{Interval: time.Second, Replicated: model.R(float64(s.writes)), Committed: model.R(float64(w.groupWrites(s)))}
	return n
}

// watcher is one instance of serve.
type watcher struct {
	checker
	store     *splitbrain.Store // outlasts a restart
	diagnosis *diagnosis.Diagnosis
	world     *world
	broken    map[string]model.FailureKind // its links, by node name
	disabled  []string                     // names
	own       string                       // ID
	edit      func(*model.Snapshot)
	samples   map[string]*model.Sample
	snapshot  *model.Snapshot
	last      *round
	nodes     []*node
	chosen    *node
}

func (w *world) watch() *watcher {
	return &watcher{
		checker: checker{Policy: Policy{ReadOnly: true, MaxLag: judge.MaxLag}}, store: splitbrain.New(""),
		diagnosis: diagnosis.NewDiagnosis(), world: w, edit: func(*model.Snapshot) {},
		broken: map[string]model.FailureKind{}, samples: map[string]*model.Sample{},
	}
}

func (v *watcher) look() *watcher {
	w := v.world
	v.snapshot = &model.Snapshot{At: w.now, Interval: time.Second, MembersFound: true}
	for _, s := range w.servers {
		n, kind := w.sample(s), v.broken[s.name]
		if !s.running && kind != model.FailTimeout {
			kind = model.FailRefused
		}
		if kind != "" {
			n.Link, n.Failure, n.Sample, n.Rates = model.LinkDown, &model.Failure{Kind: kind}, v.samples[s.name], model.Rates{}
		}
		if n.Sample != nil {
			n.Age = w.now.Sub(n.Sample.At)
		}
		v.samples[s.name], v.snapshot.Nodes = n.Sample, append(v.snapshot.Nodes, n)
	}
	galera.Complete(v.snapshot)
	modeltest.MarkListed(v.snapshot)
	v.store.FillKnown(v.snapshot)
	v.edit(v.snapshot)
	v.diagnosis.Next(v.snapshot)
	v.store.Observe(v.snapshot)
	return v.rejudge()
}

// restart forgets all that is not stored.
func (v *watcher) restart() {
	earlier := v.diagnosis.Handover(cmp.Or(v.snapshot, &model.Snapshot{}).At)
	v.checker, v.diagnosis = checker{Policy: v.Policy, writer: v.writer}, diagnosis.NewDiagnosis()
	v.diagnosis.Resume(earlier, v.world.now)
	clear(v.samples)
}

func (v *watcher) rejudge() *watcher {
	h := host{own: v.own}
	for _, name := range v.disabled {
		h.disabled = append(h.disabled, name+":3306")
	}
	v.last = v.decide(v.snapshot, h, v.world.now)
	v.nodes, v.chosen = v.last.nodes, v.last.chosen
	v.store.Disabled(v.snapshot, h.disabled)
	return v
}

// pass lets that many seconds go by in which the watchers look.
func (w *world) pass(seconds int, watchers ...*watcher) {
	for range seconds {
		w.second()
		for _, v := range watchers {
			v.look()
		}
	}
}

func (v *watcher) passing() (names []string) {
	for _, n := range v.nodes {
		if n.passes {
			names = append(names, n.Name)
		}
	}
	return names
}

func (v *watcher) expect(t *testing.T, passing string) {
	t.Helper()
	if got := strings.Join(v.passing(), " "); got != passing {
		t.Fatalf("%q pass, want %q: %s", got, passing, v)
	}
}

func (v *watcher) expectState(t *testing.T, name string, want judge.Reason) {
	t.Helper()
	if v.nodes[slices.Index(v.world.names(), name)].state != want {
		t.Fatalf("want %s to be %q: %s", name, want, v)
	}
}

func expectWriter(t *testing.T, name string, watchers ...*watcher) {
	t.Helper()
	for i, v := range watchers {
		if v.chosen == nil || v.chosen.Name != name {
			t.Fatalf("instance %d has the writer %s, want %s: %s", i+1, v.writer.Writer, name, v)
		}
	}
}

func (v *watcher) String() string {
	var text strings.Builder
	for _, n := range v.nodes {
		fmt.Fprintf(&text, "\n%s %s; %+v", n.Name, reasonOf(n), *v.world.db(n.Name))
	}
	return text.String()
}
