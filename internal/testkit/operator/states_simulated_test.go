package operator

import (
	"cmp"
	"context"
	"database/sql"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

// staged is a simulated cluster on which a history is played. Clients write only when the history says so.
type staged struct {
	slow slowSteps
	*simulated
	t      *testing.T
	cut    string
	backup string // the node that has the backup, and has not been a member since
	choice choice
	// notes stands in for the file of each host, since simulated commands have no input.
	notes map[string][]hostnotes.Note
}

// afterHistory stages a history, and hands the cluster to a function.
func afterHistory(t *testing.T, h story, use func(*staged)) {
	synctest.Test(t, func(t *testing.T) {
		s := &staged{simulated: simulateWith(t, &Incident{Seed: 1}, demo.Options{Arbitrator: h.has(garbd)}), t: t}
		s.notes = map[string][]hostnotes.Note{}
		s.site.Log = s.readLog
		s.site.Hosts.Transport.Through = s.slow.around(s.site.Hosts.Transport.Through, s.dataDir)
		s.act(demo.Action{Do: demo.Load, Value: 0})
		stageHistory(s, h)
		use(s)
		_ = s.Close()
		time.Sleep(time.Hour) // let abandoned steps finish
	})
}

// pause never ends together with a step of the simulator, so that a history has the same result each time.
func pause(d time.Duration) { time.Sleep(d + time.Millisecond) }

func (s *staged) readLog(ctx context.Context, n *model.Node) (*splitbrain.Log, error) {
	log, err := s.site.Hosts.Log(ctx, n)
	if log != nil {
		log.Notes = s.notes[s.site.Names[n.Address]]
	}
	return log, err
}

func (s *staged) act(a demo.Action) { _ = s.Cluster.Do(a) } // an action that does not apply has no effect

func (s *staged) run(node string, argv ...string) string {
	var out strings.Builder
	if exit, err := s.RunOnHost(s.t.Context(), node, argv, &out, io.Discard); exit != 0 || err != nil {
		return ""
	}
	return out.String()
}

func (s *staged) dataDir(node string) string { return "/var/lib/mysql-" + node }

func (s *staged) status(node string) map[string]string {
	cfg, _ := s.Driver(s.Addresses()[slices.Index(threeNodes, node)])
	connector, _ := mysql.NewConnector(cfg)
	db := sql.OpenDB(connector)
	defer func() { _ = db.Close() }()
	rows, err := db.QueryContext(s.t.Context(), "SHOW GLOBAL STATUS LIKE 'wsrep%'")
	if err != nil {
		return nil
	}
	defer func() { _ = rows.Close() }()
	status := map[string]string{}
	for rows.Next() {
		var name, value string
		_ = rows.Scan(&name, &value)
		status[name] = value
	}
	return status
}

func (s *staged) backUp(node string) {
	s.run(node, "cp", "-a", s.dataDir(node), backupFolder)
	for _, file := range []string{"grastate.dat", "gvwstate.dat", "galera.cache"} {
		s.run(node, "rm", backupFolder+"/"+file)
	}
	s.run(node, "touch", backupFolder+"/mariadb_backup_info")
}

func (s *staged) settle(limit time.Duration) {
	awaitStarts(s, limit)
	if s.backup != "" && s.status(s.backup) != nil {
		s.backup = ""
	}
}

func (s *staged) do(e event) {
	switch e.kind {
	case writes:
		s.write(e.node)
	case cut:
		s.cut = e.node
		s.act(demo.Action{Do: demo.Partition, Nodes: []string{e.node}})
	case heal:
		s.cut = ""
		s.act(demo.Action{Do: demo.Heal})
	case bootstrap:
		s.act(demo.Action{Do: demo.Bootstrap, Node: e.node})
	case crash:
		s.act(demo.Action{Do: demo.Crash, Node: cmp.Or(e.node, "!")})
	case restore:
		s.backup, s.notes[e.node] = e.node, nil
		s.run(e.node, "rm", "-r", s.dataDir(e.node))
		s.run(e.node, "cp", "-a", backupFolder, s.dataDir(e.node))
	case garbd: // it has been there from the start
	case rsync, flush:
		s.slow.stage(e)
	case declared:
		s.declareOthersDead(e.node)
	case hold, choose:
		s.holdOthers(e.node, e.kind == choose)
	default:
		s.t.Fatalf("no such event: %s", e)
	}
}

// write lets the clients of one node write more than any history has changes of membership.
func (s *staged) write(node string) {
	s.act(demo.Action{Do: demo.Set, Node: "!" + node, Text: "wsrep_reject_queries=ALL"})
	s.act(demo.Action{Do: demo.Load, Value: 0.3})
	pause(time.Second / 2)
	s.act(demo.Action{Do: demo.Load, Value: 0})
	pause(time.Second / 2)
	s.act(demo.Action{Do: demo.Set, Node: "!" + node, Text: "wsrep_reject_queries=NONE"})
}

// holdOthers has a person keep a node, and leave once that has led to a hold: of any node if early, and else of a
// stopped one.
func (s *staged) holdOthers(node string, early bool) {
	p := s.newPerson(node)
	p.leaves = func(c *Console) bool {
		now := c.Runner.Latest()
		isSetAside := func(n string) bool { return isHeld(s, n) && (early || s.status(n) == nil) }
		if !p.hasChosen() || !slices.ContainsFunc(threeNodes, isSetAside) {
			return false
		}
		for _, n := range now.Nodes {
			name := s.site.Names[n.Address]
			if now.GivenUp(n.ID) {
				s.choice.rivals = append(s.choice.rivals, name)
				continue
			}
			s.notes[name] = append(s.notes[name], c.Runner.Options.Apart.NoteFor(now, n.ID))
		}
		if !slices.Contains(s.choice.rivals, node) {
			s.choice.named = node
		}
		return true
	}
	p.recover(s.t.Context())
}

// declareOthersDead has a person recover a node whose peers seem dead. Then they answer again, behind the cut link.
func (s *staged) declareOthersDead(node string) {
	others := slices.DeleteFunc(slices.Clone(threeNodes), func(n string) bool { return n == node })
	toOthers := func(verb demo.Verb) {
		for _, other := range others {
			s.act(demo.Action{Do: verb, Node: other})
		}
		s.act(demo.Action{Do: demo.Heal})
		s.do(event{cut, node})
	}
	toOthers(demo.Lose)
	pause(regroupTime)
	p := s.newPerson("")
	p.incident.Faults = []Fault{{Kind: string(Destroy), Nodes: others}}
	p.leaves = func(c *Console) bool {
		now := c.Runner.Latest()
		i := slices.IndexFunc(now.Nodes, (*model.Node).Synced)
		if i >= 0 {
			s.notes[node] = append(s.notes[node], c.Runner.Options.Apart.NoteFor(now, now.Nodes[i].ID))
		}
		return i >= 0
	}
	p.recover(s.t.Context())
	toOthers(demo.Regain)
	s.write(node)
	s.write(others[0])
}

func (s *staged) newPerson(keeps string) *person {
	p := &person{testbed: s, incident: &Incident{Traits: Traits{Copy: true}}, checks: s.stopArbitrator}
	if keeps != "" {
		p.kept = s.Addresses()[slices.Index(threeNodes, keeps)]
	}
	return p
}

func (s *staged) stopArbitrator() { s.run(model.ArbitratorName, "systemctl", "stop", "garb") }

// cutPowerAt returns a function that counts steps, and during one of them makes all hosts fail and boot.
func (s *staged) cutPowerAt(step int) func() {
	return func() {
		if step--; step != 0 {
			return
		}
		pause(3 * time.Second)
		s.slow.loseAll()
		s.do(event{kind: crash})
		for _, node := range threeNodes {
			s.run(node, "systemctl", "start", "--no-block", "mariadb")
		}
	}
}

func (s *staged) rows(node string) rowSet {
	return parseRows(s.run(node, "cat", s.dataDir(node)+"/ibdata1"))
}

// copies returns the rows in each copy that galeratop has made on a host.
func (s *staged) copies(node string) (all []rowSet) {
	for name := range strings.FieldsSeq(s.run(node, "ls", path.Dir(s.dataDir(node)))) {
		if strings.Contains(name, ".galeratop-") {
			all = append(all, parseRows(s.run(node, "cat", "/var/lib/"+name+"/ibdata1")))
		}
	}
	return all
}

func (s *staged) state(h story) *state {
	out := &state{history: h, choice: s.choice}
	for i, node := range threeNodes {
		n := observe(s, node)
		n.cut, n.restored = s.cut == node, s.backup == node
		out.nodes[i] = n
	}
	return s.withRows(out)
}

// withRows returns a state with the rows of this run. How many there are differs a little from one to the next.
func (s *staged) withRows(of *state) *state {
	out := *of
	for i, node := range threeNodes {
		out.nodes[i].rows = s.rows(node)
	}
	return &out
}

// evidence is a set of things that may be missing when a recovery begins.
type evidence uint8

const (
	logs evidence = 1 << iota
	gcaches
	hostNotes
	memory // the state directory of the workstation
)

func (e evidence) String() string {
	var missing []string
	for i, name := range []string{"logs", "gcaches", "notes", "memory"} {
		if e&(1<<i) != 0 {
			missing = append(missing, name)
		}
	}
	return cmp.Or(strings.Join(missing, "+"), "nothing")
}

func (s *staged) lose(missing evidence) {
	for _, node := range threeNodes {
		if missing&logs != 0 {
			s.run(node, "rm", "/var/log/mysql-"+node+".err")
		}
		if missing&gcaches != 0 {
			s.run(node, "rm", s.dataDir(node)+"/galera.cache")
		}
	}
	if missing&hostNotes != 0 {
		clear(s.notes)
	}
	if missing&memory != 0 {
		s.site.State, _ = os.MkdirTemp(s.site.State, "")
	}
}
