package actions

import (
	"slices"

	"github.com/galeratop/galeratop/actions/host"
)

// CarryOver returns r with the position recovery result of an earlier reading, if that is still valid. before may be
// nil.
func (r *Reading) CarryOver(before *Reading) *Reading {
	if before == nil || !before.recoveryTried() || r.recoveryTried() {
		return r
	}
	with := *r // readings are shared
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
		!slices.Equal(a.Log.Value.Lines, b.Log.Value.Lines):
		return "its server has been started since"
	}
	return ""
}

// positionIn returns the position in grastate.dat, or zero if there is no file.
func positionIn(s *host.State) host.Position {
	if s.Grastate.Value == nil {
		return host.Position{}
	}
	return s.Grastate.Value.Position
}
