package load

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/threads"
)

const (
	longBackupLock  = time.Minute     // the tools need seconds
	backupLocksRead = 5 * time.Second // how often the lock of a backup is looked for again
)

var backupRule = rule.Rule{
	ID: "backup", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 1, Clear: 3,
	Source: "measured with mariadb-backup and mariadb-dump on MariaDB 10.11", Find: findBackups,
}

// runningBackup is a backup, and what it does to its node.
type runningBackup struct {
	backup.Session
	guessed bool          // the server lists no locks
	holds   bool          // its lock keeps the node from applying
	held    time.Duration // for at least this long
	hurts   bool          // clients of the node wait meanwhile
}

func (b *runningBackup) harmless() bool { return !b.hurts && b.held < longBackupLock }

// heldByHarmlessBackup reports whether a node applies nothing only because a backup is in its usual locked stage.
func heldByHarmlessBackup(v *rule.View, n *model.Node) bool {
	b := backupOn(v, n)
	return b != nil && b.holds && b.harmless()
}

// backupOn returns the backup that runs on a node, or nil. That of a state transfer is none.
func backupOn(v *rule.View, n *model.Node) *runningBackup {
	if !n.Up() || groupstall.Look(v, n).Transfer() != nil || sendsState(v, n) {
		return nil
	}
	b := &runningBackup{}
	if s := backup.SessionOn(n); s != nil {
		b.Session = *s
	} else if !b.guess(v, n) {
		return nil
	}
	var owner *threads.Owner
	switch {
	case groupstall.PausedByLock(v, n):
		owner, b.held = groupstall.Look(v, n).ReadLockOwner(), v.At.Sub(v.Past.Node(n.ID).Desynced)
	case b.Lock == "" && !b.guessed && tableLocked(v, n):
		owner, b.held = threads.LockOwner(n), stuckFor(v.Past.Node(n.ID).Queue)
	default:
		return b
	}
	if owner != nil && !b.owns(owner) {
		b.held = 0
		return b
	}
	b.holds, b.held, b.hurts = true, max(b.held, b.lockAge(n, owner)), clientsStall(n)
	return b
}

// sendsState reports whether a node has desynced itself and still applies. A lock would keep it from that.
func sendsState(v *rule.View, n *model.Node) bool {
	const recent = 3
	past := v.Past.Node(n.ID)
	points := past.Queue[max(len(past.Queue)-recent, 0):]
	if len(points) == 0 || past.Desynced.IsZero() || points[0].At.Before(past.Desynced) {
		return false
	}
	return points[len(points)-1].Applied > points[0].Applied && groupstall.PausedByLock(v, n)
}

// sendingFor tells a process that has just started for how long a donor's backup tool has been connected.
func sendingFor(v *rule.View, n *model.Node) time.Duration {
	var tool runningBackup
	if !sendsState(v, n) {
		return 0
	}
	if s := backup.SessionOn(n); s != nil {
		return s.Age
	}
	tool.guess(v, n)
	return tool.Age
}

// lockAge tells a process that has just started for how long the backup has held its node.
func (b *runningBackup) lockAge(n *model.Node, owner *threads.Owner) time.Duration {
	switch {
	case b.Lock != "" && b.Thread != nil: // idle since its last stage began
		return b.Thread.Time
	case b.Lock != "":
		return 0
	case owner != nil: // a dump locks at its start
		return b.Age
	}
	return n.Behind // only an estimate from the rate of writes
}

// guess finds a backup without the list of locks, on a server where one has run since its start: by its sessions, or
// because the node has paused itself.
func (b *runningBackup) guess(v *rule.View, n *model.Node) bool {
	if locks := n.Sample.Slow.Locks; n.Status().BackupStatements.V == 0 || locks == nil || locks.Metadata {
		return false
	}
	b.guessed = true
	rows := n.Sample.Processes.Rows
	for i := range rows {
		if p := &rows[i]; likeBackupTool(n, p) && !threads.OwnThread(p, n.Sample) {
			b.ID, b.Thread, b.Age = p.ID, p, max(b.Age, p.Time)
		}
	}
	return b.Thread != nil || groupstall.PausedByLock(v, n)
}

// likeBackupTool reports whether a session belongs to a backup while one is under way: that goes through five stages.
func likeBackupTool(n *model.Node, p *model.Process) bool {
	const stages = 5
	return n.Status().BackupStatements.V%stages != 0 && threads.BackupOfServerLock(n.Sample, p) != nil
}

// owns reports whether a lock is the backup's. A parallel dump takes it on one connection, and reads on others.
func (b *runningBackup) owns(o *threads.Owner) bool {
	if b.Lock != "" || b.Thread == nil || o.Thread == nil {
		return o.ID == b.ID
	}
	return o.Thread.User == b.Thread.User
}

// clientsStall reports whether a client has waited for a lock or for its commit for more than a moment.
func clientsStall(n *model.Node) bool {
	var waiting model.Sample
	for _, p := range n.Sample.Processes.Rows {
		if p.Active() && p.Time >= stallAfter && !threads.OwnThread(&p, n.Sample) {
			waiting.Processes.Rows = append(waiting.Processes.Rows, p)
		}
	}
	return ShowsStall(&waiting)
}

// lookForBackupLock asks for the list of locks after each statement of a backup: its session is idle between them.
func lookForBackupLock(v *rule.View, n *model.Node, b *runningBackup) {
	count, locks := n.Status().BackupStatements, n.Sample.Slow.Locks
	if count.V == 0 {
		return
	}
	counted := v.Past.Spells.Note(rule.Spell{What: "backup statement " + count.Text(), About: n.ID})
	switch {
	case locks == nil || locks.At.Before(counted):
		v.Want(n, model.SubjectLocks)
		if b == nil && v.At.Sub(counted) < backupLocksRead {
			v.Suspect(model.LevelNotice)
		}
	case b != nil && b.Lock != "" && v.At.Sub(locks.At) >= backupLocksRead:
		v.Want(n, model.SubjectLocks)
	}
}

func findBackups(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Select((*model.Node).Up) {
		b, spell := backupOn(v, n), rule.Spell{What: "backup", About: n.ID}
		lookForBackupLock(v, n, b)
		if b != nil && b.holds && groupstall.Pauses(v, n, HeavyPauses) {
			continue // it must not be left to finish, and the finding about the pause names it
		}
		if b != nil {
			began := slices.MinFunc([]time.Time{v.Past.Spells.Note(spell), v.At.Add(-max(b.Age, b.held))}, time.Time.Compare)
			out = append(out, b.finding(n, began, v.At.Sub(began)))
		} else if n.Status().State() == model.StateJoined && v.Past.Spells.Lately(spell, false) {
			v.Past.Spells.Note(spell)
			out = append(out, catchesUp(n))
		}
	}
	return out
}

const whyBackupsPause = "While a backup holds its last lock, usually for seconds, its node is desynced and applies nothing: " +
	"its readers see old data, and its writers wait."

func (b *runningBackup) finding(n *model.Node, began time.Time, age time.Duration) model.Finding {
	f := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Since: began, Timed: true, Why: whyBackupsPause,
		Title:    "A backup has run on " + n.Name + " for at least " + humanize.Span(max(age, time.Second)),
		Do:       []string{"Let it finish. Do not restart " + n.Name + " or change a schema until then."},
		Evidence: []model.Evidence{rule.Reported(n, "wsrep_local_state_comment", n.Status().State().String())},
	}
	if b.Thread != nil {
		f.Evidence = append(f.Evidence, rule.Reported(n, "thread", rule.DraftThread(b.Thread)))
	}
	if b.Lock != "" {
		f.Evidence = append(f.Evidence, rule.Reported(n, "its lock", b.Lock))
	}
	switch {
	case b.hurts:
		f.Title += "; clients wait for its lock"
	case b.holds:
		f.Title += "; the node has applied nothing for " + humanize.Span(max(b.held, time.Second))
	}
	if n.Synced() && !b.holds { // the verdict has nothing to explain
		f.Kind = model.KindStanding
	}
	if b.harmless() {
		f.Blame.Spared = b.ID
	} else {
		f.Level, f.Kind = model.LevelWarning, model.KindFault
		f.Do = []string{
			"Send the clients of " + n.Name + " to another node.", "Read the log of the backup job: its target may be slow or full.",
		}
	}
	if b.guessed {
		f.Title = "Perhaps a" + strings.TrimPrefix(f.Title, "A")
		f.Rivals = []model.Rival{
			{Cause: "a backup runs", Check: "a backup tool runs on its host"},
			{Cause: "it is another session", Check: "the Locks pane shows no backup lock, once the plugin metadata_lock_info is installed"},
		}
		if b.Thread == nil {
			f.Rivals = append(f.Rivals, model.Rival{
				Cause: "it was a donor, and its joiner is gone", Check: "a script wsrep_sst_ runs on its host",
			})
		}
	}
	return f
}

func catchesUp(n *model.Node) model.Finding {
	return model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Title: n.Name + " catches up after a backup", Why: whyBackupsPause,
		Do:       []string{"Wait: it becomes Synced when its queue is short."},
		Evidence: []model.Evidence{rule.Reported(n, "wsrep_local_recv_queue", n.Status().RecvQueue.Text())},
	}
}
