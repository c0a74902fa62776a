package host

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
)

// Preparations says what Do does to the files of a stopped server before the commands of an operation.
func (s *Service) Preparations(op Operation) (lines []string) {
	if s == nil || (op != Start && op != Bootstrap) {
		return nil
	}
	if s.needsPosition() {
		lines = append(lines, "after a crash: recover its position, and write that to grastate.dat")
	}
	if s.needsSystemSchema(op) {
		lines = append(lines, "if a broken SST has removed the directory mysql: create it, or the unit refuses to start")
	}
	if s.needsView(op) {
		lines = append(lines, "write a gvwstate.dat that lists only this node, and is removed after a minute if unused")
	}
	return lines
}

// needsPosition reports whether nothing else gives a crashed server its position, as in an image or under Red Hat's
// unit. It would then need an SST, or bootstrap as if it had no data.
func (s *Service) needsPosition() bool { return s.engine != nil || s.positionless }

// needsSystemSchema reports whether the unit has Red Hat's check that a data directory is empty or has the schema
// mysql.
func (s *Service) needsSystemSchema(op Operation) bool {
	return op == Start && slices.ContainsFunc(s.state.Pre, func(c errorlog.UnitCommand) bool {
		return strings.Contains(c.Line, errorlog.PrepareDataDir)
	})
}

func (s *Service) needsView(op Operation) bool {
	return s.engine != nil && op == Bootstrap && len(s.Custom[Bootstrap]) == 0
}

// prepare does what Preparations says.
func (s *Service) prepare(
	ctx context.Context, w Transport, name string, op Operation, facts Facts, line func(string),
) error {
	if s.Preparations(op) == nil {
		return nil
	}
	r := newTarget(ctx, w.Visiting(), name, facts)
	state := &State{DataDir: r.FindDataDir()}
	if r.files(state); !state.Grastate.Known() {
		return r.refuse("grastate-unknown", state.Grastate.Unknown)
	}
	dir := state.DataDir.Value.Path
	if s.needsPosition() && lacksSeqno(state) {
		if err := writePosition(ctx, w, name, facts, dir, state.Grastate.Value.UUID, line); err != nil {
			return withDoctorHint(err)
		}
	}
	if s.needsSystemSchema(op) {
		return r.addSystemSchema(dir)
	}
	if s.needsView(op) {
		return newTarget(ctx, w.Visiting(), name, facts).writeView(dir)
	}
	return nil
}

// lacksSeqno reports whether the server has crashed with data that is complete.
func lacksSeqno(s *State) bool {
	g := s.Grastate.Value
	crashed := g != nil && g.HasHistory() && !g.Exact()
	return crashed && !slices.Contains(s.Leftovers.Value, "sst_in_progress")
}

// writePosition puts the recovered position into grastate.dat.
func writePosition(
	ctx context.Context, w Transport, name string, facts Facts, dir, history string, line func(string),
) error {
	at, err := Recover(ctx, w, name, facts, line)
	if err != nil || !at.Exact() || at.UUID != history {
		return err
	}
	change := setSeqno(dir, at.Seqno)
	return change.Apply(ctx, w, name, facts, line)
}

func setSeqno(dir string, seqno int64) Change {
	return Change{
		Argv: []string{"sed", "-i", "-e", fmt.Sprintf("s/^seqno:.*/seqno: %d/", seqno), path.Join(dir, grastateFile)},
		dir:  dir, files: []string{grastateFile}, limit: changeTimeout, followsLinks: true,
	}
}

// addSystemSchema gets a data directory past the unit's check. The SST replaces the empty directory.
func (r *target) addSystemSchema(dir string) error {
	names, err := r.listDir(dir)
	if empty := strings.Join(names, "") == ""; err != nil || empty || slices.Contains(names, "mysql") {
		return err
	}
	_, err = r.exec(makeSystemSchema(dir, r.facts.account()))
	return err
}

func makeSystemSchema(dir, owner string) Command {
	return Command{Argv: []string{"install", "-d", "-m", "700", "-o", owner, path.Join(dir, "mysql")}, As: owner}
}

// RecoveryCommands returns an example of each command that a recovery needs besides those of Steps, and that reading a
// running server does not try.
func (s *Service) RecoveryCommands(state *State, facts Facts) []Command {
	const stamp = "20260102T030405Z"
	d, owner := &state.Data.Value, facts.account()
	copied, note := d.Copy(stamp), path.Join(d.Dir, hostnotes.File)
	changes := []Change{
		d.MarkSafe(), d.MoveStateAside(stamp), d.RemoveState(), d.RemoveViewAndCache(state.CachePath("")),
		d.RemoveEngineFiles(), d.Clear(state.possibleLeftovers()), copied,
	}
	all := []Command{
		reading("ls", "-1A", d.Parent()), reading("stat", "-c", "%F", path.Join(d.Dir, grastateFile)),
		reading("stat", "-c", "%U:%G %a", copied.creates), reading("du", "-sk", copied.creates),
		{Argv: newHolder("start").LockArgv(state.DataDir.Value.Path), As: owner},
		readingAs(owner, "tail", "-c", notesBytes, note),
		{Argv: []string{"tee", "-a", note}, As: owner},
		listCommand("", d.Dir), listCommand("", copied.creates),
	}
	if len(d.Elsewhere) > 0 {
		all = append(append(all, listCommand(owner, copied.creates+elsewhereSuffix)), copied.elsewhereCommands(owner)...)
	}
	if state.flavour == model.FlavourMariaDB {
		example := Data{Dir: d.Dir, move: movePlan{renamed: []string{grastateFile}, copied: []string{"mysql"}}}
		moved := example.Move(stamp)
		all, changes = append(all, moved.beforeMove(owner)...), append(changes, moved)
	}
	if ways := recoverArgs(facts); ways != nil {
		all = append(all, Command{Argv: ways[0]})
	}
	if s.needsPosition() {
		changes = append(changes, setSeqno(d.Dir, 1))
	}
	if s.needsSystemSchema(Start) {
		all = append(all, makeSystemSchema(d.Dir, owner))
	}
	all = append(all, s.holdCommands()...)
	if s.Init == Systemd && s.Flavour == model.FlavourMariaDB {
		all = append(all, reading(sudoers.TryMethod...), Command{Argv: sudoers.SetMethod}, Command{Argv: sudoers.UnsetMethod})
	}
	for _, c := range changes {
		if len(c.Argv) > 0 {
			all = append(all, c.command(facts))
		}
	}
	return all
}
