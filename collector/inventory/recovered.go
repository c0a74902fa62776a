package inventory

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model/history"
)

// CarryOver returns r with what an earlier reading has learnt by recovering the position or saving writes, if that is
// still valid. before may be nil.
func (r *Reading) CarryOver(before *Reading) *Reading {
	if before == nil {
		return r
	}
	with := *r // readings are shared
	lacksSave := before.saveTried() && !r.saveTried()
	if lacksSave && !r.State.Server.Value.Running && positionIn(r.State) == positionIn(before.State) {
		with.Saved, with.Unsaved = before.Saved, before.Unsaved
	}
	if !before.recoveryTried() || r.recoveryTried() {
		return &with
	}
	if with.Outdated = ranSince(before, r); with.Outdated == "" {
		with.Recovered, with.Broken, with.StartFailure = before.Recovered, before.Broken, before.StartFailure
	}
	return &with
}

func (r *Reading) recoveryTried() bool {
	return r.Recovered != nil || r.Broken != "" || r.StartFailure != nil
}

// ranSince returns why a server may have run on the data between two readings, or "". Any server that runs writes
// grastate.dat or its error log. A briefly unknown process state is ignored here, and checked wherever it matters.
func ranSince(before, now *Reading) string {
	a, b := before.State, now.State
	switch {
	case before.Err != nil || now.Err != nil || a == nil || b == nil:
		return "its host could not be read"
	case b.Server.Value.Running:
		return "its server is running"
	case !a.Grastate.Known() || !b.Grastate.Known():
		return "its grastate.dat cannot be read"
	case !a.Log.Known() || !b.Log.Known():
		return "its error log cannot be read"
	case positionIn(a) != positionIn(b) || a.Server.Value.Since != b.Server.Value.Since && a.Server.Known() && b.Server.Known(),
		!endsAlike(a.Log.Value.Lines, b.Log.Value.Lines, b.Hold != ""):
		return "its server has been started since"
	}
	return ""
}

// endsAlike reports whether a log has no new lines. The starts that a hold refuses push its first ones out.
func endsAlike(before, now []string, held bool) bool {
	if held && len(now) < len(before) {
		before = before[len(before)-len(now):]
	}
	return slices.Equal(before, now)
}

// positionIn returns the position in grastate.dat, or zero if there is no file.
func positionIn(s *host.State) history.Position {
	if s.Grastate.Value == nil {
		return history.Position{}
	}
	return s.Grastate.Value.Position
}

func (r *Reading) saveTried() bool { return r.Saved || r.Unsaved != "" }

// LogMark identifies the end of the node's logs. Every start that gets as far as logging changes it.
func (r *Reading) LogMark() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, r.State.Log.Value.Lines, r.State.Failed.Value.At)))
}
