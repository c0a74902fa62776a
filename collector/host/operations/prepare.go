package operations

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/host/transport"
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
	ctx context.Context, w transport.Transport, name string, op Operation, facts host.Facts, line func(string),
) error {
	if s.Preparations(op) == nil {
		return nil
	}
	r := newTarget(ctx, w.Visiting(), name, facts)
	state := &host.State{DataDir: r.FindDataDir()}
	if r.Files(state); !state.Grastate.Known() {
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
func lacksSeqno(s *host.State) bool {
	g := s.Grastate.Value
	crashed := g != nil && g.HasHistory() && !g.Exact()
	return crashed && !slices.Contains(s.Leftovers.Value, "sst_in_progress")
}

// writePosition puts the recovered position into grastate.dat.
func writePosition(
	ctx context.Context, w transport.Transport, name string, facts host.Facts, dir, history string, line func(string),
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
		Argv: []string{"sed", "-i", "-e", fmt.Sprintf("s/^seqno:.*/seqno: %d/", seqno), path.Join(dir, host.GrastateFile)},
		dir:  dir, files: []string{host.GrastateFile}, limit: changeTimeout, followsLinks: true,
	}
}

// addSystemSchema gets a data directory past the unit's check. The SST replaces the empty directory.
func (r *target) addSystemSchema(dir string) error {
	names, err := r.ListDir(dir)
	if empty := strings.Join(names, "") == ""; err != nil || empty || slices.Contains(names, "mysql") {
		return err
	}
	_, err = r.Exec(makeSystemSchema(dir, r.facts.Account()))
	return err
}

func makeSystemSchema(dir, owner string) transport.Command {
	return transport.Command{Argv: []string{"install", "-d", "-m", "700", "-o", owner, path.Join(dir, "mysql")}, As: owner}
}

// RecoveryCommands returns an example of each command that a recovery needs besides those of Steps, and that reading a
// running server does not try.
func (s *Service) RecoveryCommands(state *host.State, facts host.Facts) []transport.Command {
	const stamp = "20260102T030405Z"
	d, owner := &state.Data.Value, facts.Account()
	copied, note := Copy(d, stamp), path.Join(d.Dir, hostnotes.File)
	changes := []Change{
		MarkSafe(d), MoveStateAside(d, stamp), RemoveState(d), RemoveViewAndCache(d, state.CachePath("")),
		RemoveEngineFiles(d), Clear(d, state.PossibleLeftovers()), copied, RemoveCopy(d, copied.creates),
	}
	all := []transport.Command{
		transport.Reading("ls", "-1A", d.Parent()),
		transport.Reading("stat", "-c", "%F", path.Join(d.Dir, host.GrastateFile)),
		transport.Reading("stat", "-c", "%U:%G %a", copied.creates), transport.Reading("du", "-sk", copied.creates),
		{Argv: newHolder("start").LockArgv(state.DataDir.Value.Path), As: owner},
		transport.ReadingAs(owner, "tail", "-c", host.NotesBytes, note),
		{Argv: []string{"tee", "-a", note}, As: owner},
		host.ListCommand("", d.Dir), host.ListCommand("", copied.creates),
	}
	if len(d.Elsewhere) > 0 {
		all = append(append(all, host.ListCommand(owner, copied.creates+host.ElsewhereSuffix)),
			copied.elsewhereCommands(owner)...)
	}
	if state.Flavour == model.FlavourMariaDB {
		example := host.Data{
			Dir: d.Dir, MovePlan: host.MovePlan{Renamed: []string{host.GrastateFile}, Copied: []string{"mysql"}},
		}
		moved := Move(&example, stamp)
		all, changes = append(all, moved.beforeMove(owner)...), append(changes, moved)
		back, some := TakeBack(&example, moved.creates), []string{"mysql"}
		all = append(all, transport.ReadingAs(owner, "ls", "-1A", moved.creates), removeEmpty(moved.creates))
		all = append(all, back.takeBackCommands(owner, some, some)...)
	}
	if ways := recoverArgs(facts); ways != nil {
		all = append(all, transport.Command{Argv: ways[0]})
	}
	if s.needsPosition() {
		changes = append(changes, setSeqno(d.Dir, 1))
	}
	if s.needsSystemSchema(Start) {
		all = append(all, makeSystemSchema(d.Dir, owner))
	}
	all = append(all, s.holdCommands()...)
	if s.Init == Systemd && s.Flavour == model.FlavourMariaDB {
		all = append(all, transport.Reading(sudoers.TryMethod...), transport.Command{Argv: sudoers.SetMethod},
			transport.Command{Argv: sudoers.UnsetMethod})
	}
	for _, c := range changes {
		if len(c.Argv) > 0 {
			all = append(all, c.command(facts))
		}
	}
	return all
}
