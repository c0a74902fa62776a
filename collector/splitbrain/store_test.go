package splitbrain

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/galera"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// snapshotOf builds a cluster from sides such as "db1+db2 db3"; a node in parentheses is down.
func snapshotOf(at time.Duration, sides string) *model.Snapshot {
	s := &model.Snapshot{At: noon.Add(at), Cluster: "shop"}
	for side := range strings.FieldsSeq(sides) {
		names := strings.Split(side, "+")
		members := make([]string, len(names))
		for i, name := range names {
			members[i] = strings.Trim(name, "()") + ":3306"
		}
		for i, name := range names {
			n := &model.Node{ID: members[i], Name: strings.Trim(name, "()"), Address: members[i], Link: model.LinkUp, Sample: &model.Sample{At: s.At}}
			n.Sample.Server.UID = "uid-" + n.Name
			n.Sample.Status = model.Status{
				ClusterStatus: model.Primary, LocalState: model.N(4), ClusterSize: model.N(int64(len(names))), ConfID: model.N(7), Ready: model.On,
				ClusterStateUUID: stateID, IncomingAddrs: strings.Join(members, ","), LastCommitted: model.N(50),
				Uptime: model.N(9000),
			}
			if name != n.Name {
				n.Link = model.LinkDown
			}
			s.Nodes = append(s.Nodes, n)
		}
	}
	slices.SortFunc(s.Nodes, func(a, b *model.Node) int { return strings.Compare(a.Name, b.Name) })
	return s
}

const stateID = "11111111-1111-1111-1111-111111111111"

// observe passes a snapshot to the store and the diagnosis, as the collector does.
func observe(b *Store, d *diagnosis.Diagnosis, s *model.Snapshot) {
	galera.Complete(s)
	b.Fill(s)
	d.Next(s)
	b.Observe(s)
	_ = b.Flush(time.Minute) // the tests read the file back
}

// describePartings formats a snapshot's partings as "db1+db2|db3".
func describePartings(b *Store, s *model.Snapshot) string {
	galera.Complete(s)
	b.Fill(s)
	var out []string
	for _, p := range s.Partings {
		var sides []string
		for _, side := range p.Sides {
			text := strings.ReplaceAll(strings.Join(side.Nodes, "+"), ":3306", "")
			if side.GivenUp {
				text += " given up"
			}
			sides = append(sides, text)
		}
		out = append(out, strings.Join(sides, "|"))
	}
	return strings.Join(out, "; ")
}

// splitStore returns a store that has seen db3 Primary apart from the others, and its path.
func splitStore(t *testing.T) (*Store, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "apart.json")
	b, d := New(path), diagnosis.NewDiagnosis()
	for i := range 6 {
		observe(b, d, snapshotOf(time.Duration(i)*time.Second, "db1+db2 db3"))
	}
	if got := describePartings(b, snapshotOf(0, "db1+db2 db3")); got != "db1+db2|db3" {
		t.Fatalf("after a split brain: %q", got)
	}
	return b, path
}

func TestEveryConsoleRemembersASplitBrainUntilAnSST(t *testing.T) {
	_, path := splitStore(t)
	merged := snapshotOf(time.Hour, "db1+db2+db3")
	late := New(path)
	if got := describePartings(late, merged); got != "db1+db2|db3" {
		t.Errorf("merged, for a console that starts now: %q", got)
	}
	merged.Nodes[2].Name, merged.Nodes[2].ID, merged.Nodes[2].Address = "db9", "10.0.0.9:3306", "10.0.0.9:3306"
	if got := describePartings(late, merged); got != "db1+db2|10.0.0.9" {
		t.Errorf("renamed, at another address: %q", got)
	}
	stopped := snapshotOf(time.Hour, "db1+db2 (db3)")
	stopped.Nodes[2].Sample = nil
	if got := describePartings(late, stopped); got != "db1+db2|db3" {
		t.Errorf("stopped, and never seen by this console: %q", got)
	}
	if err := late.MarkRebuilt(merged, "10.0.0.9:3306", "db1:3306", noon.Add(2*time.Hour)); err != nil {
		t.Fatal(err)
	}
	if got := describePartings(New(path), merged); got != "" {
		t.Errorf("after an SST: %q", got)
	}
}

func TestWhatSettlesAParting(t *testing.T) {
	rebuilt := func(s *model.Snapshot, i int) *model.Snapshot {
		n := s.Nodes[i].Sample
		n.Status.Uptime = model.N(600)
		n.Slow.Files = &model.Files{Reading: model.Reading{At: n.At}, Age: model.N(590)}
		return s
	}
	for name, c := range map[string]struct {
		do   func(*Store) error
		want string
	}{
		"a restart": {func(b *Store) error {
			s := rebuilt(snapshotOf(time.Hour, "db1+db2+db3"), 2)
			s.Nodes[2].Sample.Slow.Files.Age = model.N(90000)
			observe(b, diagnosis.NewDiagnosis(), s)
			return nil
		}, "db1+db2|db3"},
		"files that came while the server ran": {func(b *Store) error {
			observe(b, diagnosis.NewDiagnosis(), rebuilt(snapshotOf(time.Hour, "db1+db2+db3"), 2))
			return nil
		}, ""},
		"a copy of nobody knows whose data": {func(b *Store) error {
			observe(b, diagnosis.NewDiagnosis(), rebuilt(snapshotOf(time.Hour, "db1+db2+db3"), 0))
			return nil
		}, "db1|db2|db3"},
		"another history": {func(b *Store) error {
			s := snapshotOf(time.Hour, "db1+db2+db3")
			s.Nodes[2].Sample.Status.ClusterStateUUID = "2"
			observe(b, diagnosis.NewDiagnosis(), s)
			return nil
		}, ""},
		"rows that were compared": {func(b *Store) error {
			return b.MarkEqual(snapshotOf(0, "db1+db2+db3"), []string{"db1:3306", "db2:3306", "db3:3306"}, noon.Add(time.Hour))
		}, ""},
		"rows of one of each side that were compared": {func(b *Store) error {
			return b.MarkEqual(snapshotOf(0, "db1+db2+db3"), []string{"db1:3306", "db3:3306"}, noon.Add(time.Hour))
		}, ""},
		"a choice": {func(b *Store) error {
			return b.GiveUp(snapshotOf(0, "db1+db2+db3"), []string{"db3:3306"}, noon.Add(time.Hour))
		}, "db1+db2|db3 given up"},
		"the other choice": {func(b *Store) error {
			s := snapshotOf(0, "db1+db2+db3")
			_ = b.GiveUp(s, []string{"db3:3306"}, noon.Add(time.Hour))
			return b.GiveUp(s, []string{"db1:3306", "db2:3306"}, noon.Add(time.Hour))
		}, "db1+db2 given up|db3"},
	} {
		b, path := splitStore(t)
		if err := c.do(b); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, book := range []*Store{b, New(path)} {
			if got := describePartings(book, snapshotOf(2*time.Hour, "db1+db2+db3")); got != c.want {
				t.Errorf("%s: %q, want %q", name, got, c.want)
			}
		}
	}
}

func TestAThirdSideMakesOnePartingOfThree(t *testing.T) {
	b, d := New(""), diagnosis.NewDiagnosis()
	for i := range 6 {
		observe(b, d, snapshotOf(time.Duration(i)*time.Second, "db1+db2 db3"))
	}
	for i := range 6 {
		observe(b, d, snapshotOf(time.Duration(10+i)*time.Second, "db1 db2 db3"))
	}
	if got := describePartings(b, snapshotOf(time.Hour, "db1+db2+db3")); got != "db1|db2|db3" {
		t.Errorf("%q", got)
	}
}

func TestANodeDeclaredLostReturnsAsDiverged(t *testing.T) {
	b := New("")
	if err := b.GiveUp(snapshotOf(0, "db1+db2 (db3)"), []string{"db3:3306"}, noon); err != nil {
		t.Fatal(err)
	}
	if got := describePartings(b, snapshotOf(time.Hour, "db1+db2+db3")); got != "db1+db2|db3 given up" {
		t.Errorf("%q", got)
	}
}

func TestANodeThatWasGivenUpStaysSoThroughANewHistoryUntilItHasIt(t *testing.T) {
	b, d := New(""), diagnosis.NewDiagnosis()
	if err := b.GiveUp(snapshotOf(0, "(db1) (db3)"), []string{"db3:3306"}, noon); err != nil {
		t.Fatal(err)
	}
	anew := func(sides string) *model.Snapshot {
		s := snapshotOf(time.Minute, sides)
		for _, n := range s.Nodes {
			if n.Up() {
				n.Sample.Status.ClusterStateUUID = "22222222-1111-1111-1111-111111111111"
			}
		}
		observe(b, d, s)
		return s
	}
	if s := anew("db1 (db3)"); describePartings(b, s) != "db1|db3 given up" || !s.Partings[0].NewHistory {
		t.Errorf("while it is away: %+v", s.Partings)
	}
	if got := describePartings(b, anew("db1+db3")); got != "" {
		t.Errorf("once it has joined: %q", got)
	}
}

// db1 is rebuilt from db3, then db3 from db1: neither log still shows what only db2 has.
func TestACopyOfTheWrongSideIsNoCure(t *testing.T) {
	b, _ := splitStore(t)
	s := snapshotOf(time.Hour, "db1+db2+db3")
	_ = b.MarkRebuilt(s, "db1:3306", "db3:3306", noon.Add(time.Hour))
	if got := describePartings(b, s); got != "db1+db3|db2" {
		t.Errorf("db1 from db3: %q", got)
	}
	_ = b.MarkRebuilt(s, "db3:3306", "db1:3306", noon.Add(2*time.Hour))
	all := view(3, true, 0, "1", "2", "3")
	for i, text := range []string{all + sstLines("1", "3", 40), all + view(9, true, 1, "1", "2") + view(40, true, 1, "1", "2", "3"), all + sstLines("3", "1", 40)} {
		b.AddLog(s, s.Nodes[i].ID, ParseLog(text, time.UTC))
	}
	if got := describePartings(b, s); got != "db1+db3|db2" {
		t.Errorf("and db3 from db1: %q", got)
	}
}

// sstLines returns what a joiner logs about its SST.
func sstLines(node, donor string, seqno int) string {
	return fmt.Sprintf("2026-03-01 14:00:00 0 [Note] WSREP: Member 2.0 (db%s) requested state transfer from '*any*'. Selected 0.0 (db%s)(SYNCED) as donor.\n"+
		"2026-03-01 14:00:01 3 [Note] WSREP: SST received: 11111111-1111-1111-1111-111111111111:%d\n", node, donor, seqno) +
		view(seqno, true, int(node[0]-'1'), "1", "2", "3")
}

func TestLogsRevealAnUnobservedSplitBrain(t *testing.T) {
	for incident, want := range map[string]string{
		"returned-by-ist":   "node1+node2|node3",
		"reversing-history": "node1+node2|node3",
		"rebuilt-by-sst":    "",
	} {
		b := New("")
		s := snapshotOf(0, "node1+node2+node3")
		for _, again := range []int{0, 1} { // logs are read more than once
			for i, l := range recorded(t, incident) {
				b.AddLog(s, s.Nodes[i].ID, l)
			}
			if got := describePartings(b, s); got != want {
				t.Errorf("%s, reading %d: %q, want %q", incident, again, got, want)
			}
			if got := len(b.known.Partings); want != "" && got != 1 {
				t.Errorf("%s: %d partings", incident, got)
			}
		}
	}
}

// The log of a node that has just been rebuilt is read again later than those of the others.
func TestALogFromBeforeAnSSTDoesNotReopenAChoice(t *testing.T) {
	b, s, logs := New(""), snapshotOf(0, "node1+node2+node3"), recorded(t, "returned-by-ist")
	for i, l := range logs {
		b.AddLog(s, s.Nodes[i].ID, l)
	}
	later := b.known.Partings[0].Since.Add(time.Hour)
	err := b.GiveUp(s, []string{"node1:3306", "node2:3306"}, later)
	if err = errors.Join(err, b.MarkRebuilt(s, "node1:3306", "node3:3306", later)); err != nil {
		t.Fatal(err)
	}
	b.AddLog(s, s.Nodes[2].ID, logs[2])
	if got := describePartings(b, s); got != "node1+node3|node2 given up" {
		t.Errorf("%q", got)
	}
}

// A node may get an SST during a split. Its files show only when; its log also shows the donor.
func TestALoggedSSTKeepsItsDonor(t *testing.T) {
	b, _ := splitStore(t)
	now := snapshotOf(time.Minute, "db1+db2 db3")
	copied := noon.Add(30 * time.Second)
	db2 := now.Nodes[1]
	db2.Sample.Status.Uptime = model.N(50)
	db2.Sample.Slow.Files = &model.Files{Reading: model.Reading{At: now.At}, Age: model.N(int64(now.At.Sub(copied).Seconds()))}
	b.logs[db2.ID] = &Log{Name: "db2", Copied: copied, Donor: "db1"}
	observe(b, diagnosis.NewDiagnosis(), now)
	if got := describePartings(b, now); got != "db1+db2|db3" {
		t.Errorf("db2 has the data of db1: %q", got)
	}
	delete(b.logs, db2.ID)
	observe(b, diagnosis.NewDiagnosis(), now)
	if got := describePartings(b, now); got != "db1+db2|db3" {
		t.Errorf("without its log: %q", got)
	}
}

// A small database is copied in seconds: the second copy of a node may follow at once.
func TestTwoCopiesWithinAMinuteAreTwo(t *testing.T) {
	b, _ := splitStore(t)
	s := snapshotOf(time.Hour, "db1+db2+db3")
	_ = b.MarkRebuilt(s, "db1:3306", "db3:3306", noon.Add(time.Hour))
	s = snapshotOf(time.Hour+25*time.Second, "db1+db2+db3")
	s.Nodes[0].Sample.Status.Uptime = model.N(10)
	_ = b.MarkRebuilt(s, "db1:3306", "db2:3306", noon.Add(time.Hour+20*time.Second))
	if got := describePartings(b, s); got != "db1+db2|db3" {
		t.Errorf("db1 from db3, then from db2: %q", got)
	}
}

// File ages reveal the SST first; the log names the donor some seconds later.
func TestALogCorrectsWhatWasGuessed(t *testing.T) {
	b, _ := splitStore(t)
	s := snapshotOf(time.Hour, "db1+db2+db3")
	_ = b.MarkRebuilt(s, "db1:3306", "", noon.Add(time.Hour))
	if got := describePartings(b, s); got != "db1|db2|db3" {
		t.Errorf("nobody knows the donor: %q", got)
	}
	_ = b.MarkRebuilt(s, "db1:3306", "db3:3306", noon.Add(time.Hour-time.Second))
	if got := describePartings(b, s); got != "db1+db3|db2" {
		t.Errorf("it was db3: %q", got)
	}
}

// Logs are read one by one. The parting found in the first two lacks the third node, which may since have been a donor.
func TestALogThatIsReadLateSettlesWhatTheOthersLeftOpen(t *testing.T) {
	first := view(3, true, 0, "1", "2", "3") + view(9, true, 0, "1", "2") + restart + initialPosition(20)
	second := view(3, true, 1, "1", "2", "3") + view(9, true, 1, "1", "2")
	lost := view(3, true, 2, "1", "2", "3") + view(9, true, 0, "3") + restart + initialPosition(15)
	b, s := New(""), snapshotOf(time.Hour, "(db1) db2+db3")
	learn := func(i int, text string) { b.AddLog(s, s.Nodes[i].ID, ParseLog(text, time.UTC)) }
	learn(0, first)
	learn(2, lost)
	if got := describePartings(b, s); got != "db1|db3" {
		t.Errorf("two logs: %q", got)
	}
	for range 2 { // each is read again when its node's view changes
		learn(2, lost+sstLines("3", "2", 40))
		learn(1, second+view(40, true, 1, "1", "2", "3"))
		learn(0, first)
	}
	if got := describePartings(b, s); got != "" {
		t.Errorf("db3 has the data of db2, which is that of db1: %q", got)
	}
}

// db1 was Primary alone. db2 has since got the data of db3, and its log says nothing of the time before.
func TestAJoinerBelongsToItsDonorsSide(t *testing.T) {
	all := view(3, true, 0, "1", "2", "3")
	texts := []string{
		all + view(9, true, 0, "1") + restart + initialPosition(20),
		all + view(9, true, 0, "2", "3") + strings.ReplaceAll(sstLines("2", "3", 39), view(39, true, 1, "1", "2", "3"), "") + view(40, true, 0, "2", "3"),
		all + view(9, true, 1, "2", "3") + view(30, true, 0, "3") + view(40, true, 1, "2", "3"),
	}
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
		b, s := New(""), snapshotOf(time.Hour, "(db1) db2+db3")
		for _, i := range order {
			b.AddLog(s, s.Nodes[i].ID, ParseLog(texts[i], time.UTC))
		}
		if got := describePartings(b, s); got != "db1|db2+db3" {
			t.Errorf("read in the order %v: %q", order, got)
		}
	}
}

// A shared view proves nothing about the time before a log starts: db2 may also have been alone, and rejoined by IST,
// before its log was rotated.
func TestOneViewDoesNotMakeOneSide(t *testing.T) {
	all := view(3, true, 0, "1", "2", "3")
	b, s := New(""), snapshotOf(time.Hour, "(db1) db2+db3")
	for i, text := range []string{
		all + view(9, true, 0, "1") + restart + initialPosition(20),
		view(40, true, 0, "2", "3"),
		all + view(9, true, 0, "3") + view(40, true, 1, "2", "3"),
	} {
		b.AddLog(s, s.Nodes[i].ID, ParseLog(text, time.UTC))
	}
	if got := describePartings(b, s); got != "db1|db3" {
		t.Errorf("%q", got)
	}
}

// ist returns the log line for an IST up to seqno 39.
func ist(from int) string {
	return fmt.Sprintf("2026-03-01 14:00:20 0 [Note] WSREP: Receiving IST: %d writesets, seqnos %d-39\n", 40-from, from)
}

// db1 and db2 split from db3 together and rejoined by IST, db1 from seqno 21 and db2 from 26. What db2 has before that
// proves nothing about db1.
func TestAJoinersOwnRowsAreNotThoseThatAnotherOneReceived(t *testing.T) {
	group := view(30, true, 0, "3") + view(40, true, 1, "1", "3")
	texts := []string{
		view(3, true, 0, "1", "2", "3") + view(9, true, 0, "1", "2") + restart + initialPosition(20) + ist(21) + view(30, true, -1, "3") + view(40, true, 0, "1", "3"),
		view(3, true, 1, "1", "2", "3") + view(9, true, 1, "1", "2") + restart + initialPosition(25) + ist(26) + view(30, true, -1, "3") + view(40, true, -1, "1", "3"),
		view(3, true, 2, "1", "2", "3") + view(9, true, 0, "3") + group,
	}
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
		b, s := New(""), snapshotOf(3*time.Hour, "db1+db2+db3")
		for _, i := range order {
			b.AddLog(s, s.Nodes[i].ID, ParseLog(texts[i], time.UTC))
		}
		known := record{Partings: b.known.Partings}
		for i, id := range []string{s.Nodes[0].ID, s.Nodes[1].ID} {
			for _, other := range s.Nodes[i+1:] {
				if !slices.ContainsFunc(known.Partings, func(p parting) bool { return p.separates(s, id, other.ID) }) {
					t.Errorf("read in the order %v: %s and %s are taken for equal", order, id, other.ID)
				}
			}
		}
	}
}

// db2 gets an SST from db3, then an IST from db1 that includes rows db1 wrote while split from db3.
func TestAnISTBringsWhatItsDonorHasAndNobodyElse(t *testing.T) {
	from := func(joiner, donor string) string {
		return "2026-03-01 14:00:19 0 [Note] WSREP: Member 0.0 (db" + joiner + ") requested state transfer from '*any*'. Selected 1.0 (db" + donor + ")(SYNCED) as donor.\n"
	}
	texts := []string{
		view(3, true, 0, "1", "2", "3") + view(9, true, 0, "1", "2") + restart + initialPosition(25) + from("1", "3") + ist(26) + view(30, true, 0, "1", "3") + view(40, true, 0, "1", "2", "3"),
		view(3, true, 1, "1", "2", "3") + view(9, true, 1, "1", "2") + strings.ReplaceAll(sstLines("2", "3", 20), view(20, true, 1, "1", "2", "3"), "") + restart + initialPosition(20) + from("2", "1") + ist(21) + view(30, true, -1, "1", "3") + view(40, true, 1, "1", "2", "3"),
		view(3, true, 2, "1", "2", "3") + view(9, true, 0, "3") + view(30, true, 1, "1", "3") + view(40, true, 2, "1", "2", "3"),
	}
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
		b, s := New(""), snapshotOf(3*time.Hour, "db1+db2+db3")
		for _, i := range order {
			b.AddLog(s, s.Nodes[i].ID, ParseLog(texts[i], time.UTC))
		}
		for i, n := range s.Nodes {
			for _, other := range s.Nodes[:i] {
				if !slices.ContainsFunc(b.known.Partings, func(p parting) bool { return p.separates(s, n.ID, other.ID) }) {
					t.Errorf("read in the order %v: %s and %s are taken for equal", order, n.ID, other.ID)
				}
			}
		}
	}
}

// A donor's log shows what it sent even after it has bootstrapped or been rebuilt: db2 kept its own writes, db1 has
// db3's data.
func TestAFormerDonorsLogShowsWhatItSent(t *testing.T) {
	met := func(own int) string { return view(30, true, own, "1", "3") + view(40, true, own, "1", "2", "3") }
	texts := []string{
		view(3, true, 0, "1", "2", "3") + view(9, true, 0, "1", "3") + strings.ReplaceAll(sstLines("1", "3", 30), view(30, true, 0, "1", "2", "3"), "") + met(0),
		view(3, true, 1, "1", "2", "3") + view(9, true, 0, "2") + restart + initialPosition(25) + ist(26) + view(30, true, -1, "1", "3") + view(40, true, 1, "1", "2", "3"),
		view(3, true, 2, "1", "2", "3") + view(9, true, 1, "1", "3") + met(1) + restart + strings.ReplaceAll(view(1, true, 0, "3"), "11111111-1111-1111-1111-111111111111:", "22222222-2222-2222-2222-222222222222:"),
	}
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
		b, s := New(""), snapshotOf(3*time.Hour, "db1+db2 (db3)")
		for _, i := range order {
			b.AddLog(s, s.Nodes[i].ID, ParseLog(texts[i], time.UTC))
		}
		if got := describePartings(b, s); got != "db1|db2" {
			t.Errorf("read in the order %v: %q", order, got)
		}
	}
}

// Writes just before a crash may not be on disk; the next donor sends those seqnos again.
func TestACrashTakesBackWhatWasNotOnDisk(t *testing.T) {
	l := ParseLog(view(3, true, 0, "1", "2", "3")+view(9, true, 0, "1", "2")+view(20, true, 0, "1", "2", "3")+restart+initialPosition(7), time.UTC)
	if data := l.data(); data.ViewAt(7) == nil || data.ViewAt(8) != nil || data.ViewAt(20) != nil {
		t.Errorf("it ends in %+v", l.LastView())
	}
}

// db1 got an SST from db3 and the rest from db2, while db3 continued alone. Rereading the logs must not apply the SST
// twice.
func TestACopyBeforeAPartingWasFoundIsAPartOfIt(t *testing.T) {
	all := func(own int) string { return view(3, true, own, "1", "2", "3") }
	last := func(own int) string { return view(40, true, own, "1", "2", "3") }
	copied := strings.Replace(sstLines("1", "3", 20), view(20, true, 0, "1", "2", "3"), view(20, true, 0, "1", "3"), 1)
	texts := []string{
		all(0) + copied + restart + initialPosition(20) + ist(21) + last(0),
		all(1) + view(9, true, 1, "1", "2") + last(1),
		all(2) + view(9, true, 0, "3") + view(20, true, 1, "1", "3") + restart + initialPosition(30) + ist(31) + last(2),
	}
	b, s := New(""), snapshotOf(3*time.Hour, "db1+db2+db3")
	first := ""
	for n := range 3 {
		for i, text := range texts {
			b.AddLog(s, s.Nodes[i].ID, ParseLog(text, time.UTC))
		}
		if got := describePartings(b, s); n == 0 {
			first = got
		} else if got != first || got == "" {
			t.Errorf("read again: %q, before %q", got, first)
		}
	}
}

func TestNodesOfAnotherClusterMayHaveTheSameNames(t *testing.T) {
	b, _ := splitStore(t)
	if got := describePartings(b, snapshotOf(time.Minute, "db1+db2+db3")); got == "" {
		t.Fatal("the split brain is not known")
	}
	other := snapshotOf(time.Minute, "db1+db2+db3")
	for _, n := range other.Nodes {
		n.Address, n.ID = "test-"+n.Address, "test-"+n.ID
		n.Sample.Server.UID, n.Sample.Status.ClusterStateUUID = "test-"+n.Name, "22222222-2222-2222-2222-222222222222"
	}
	if got := describePartings(b, other); got != "" {
		t.Errorf("it is told of another cluster: %s", got)
	}
	// Servers with the same MAC address and port share a UID, even across clusters.
	for i := range b.known.Partings {
		for j := range b.known.Partings[i].Members {
			b.known.Partings[i].Members[j].UID = "same"
		}
	}
	other.Nodes[0].Sample.Server.UID = "same"
	other.Nodes[1].Sample, other.Nodes[2].Sample = nil, nil
	if got := describePartings(b, other); got != "" {
		t.Errorf("it is told of another cluster, whose servers have the same number: %s", got)
	}
}

func TestSilentNodesAreNotTakenForOneWithTheirUID(t *testing.T) {
	b, _ := splitStore(t)
	want := describePartings(b, snapshotOf(time.Minute, "db1+db2 db3"))
	for i := range b.known.Partings[0].Members {
		b.known.Partings[0].Members[i].UID = "same"
	}
	s := snapshotOf(time.Minute, "(db1)+(db2) db3")
	s.Nodes[0].Sample, s.Nodes[1].Sample, s.Nodes[2].Sample.Server.UID = nil, nil, "same"
	if got := describePartings(b, s); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
