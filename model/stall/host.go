package stall

import (
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// waitsOnHost finds what a server has long waited for outside of itself.
func waitsOnHost(l Look) *Stall {
	for _, w := range l.Node.HostUsage().AllWaits() {
		switch {
		case w.For < model.LongWait:
		case w.Process == 0:
			return &Stall{Cause: model.CauseVolume, Wait: w}
		case mayBeHook(l.Node, w):
			return &Stall{Cause: model.CauseHook, Wait: w, Guess: !isHook(l.Node, w)}
		}
	}
	return nil
}

// mayBeHook rules out the other children of a server: the script of an SST, and the helper of a login by PAM.
func mayBeHook(n *model.Node, w model.HostWait) bool {
	if command, known := n.Variable("wsrep_notify_cmd"); known && command == "" {
		return false
	}
	if w.Program == "auth_pam_tool" || strings.HasPrefix(w.Program, "wsrep_sst") {
		return false
	}
	return !n.Up() || n.Synced()
}

// isHook reports whether a child has the name of wsrep_notify_cmd, or of the shell that runs it. The kernel cuts names.
func isHook(n *model.Node, w model.HostWait) bool {
	words := strings.Fields(n.Setting("wsrep_notify_cmd"))
	if len(words) == 0 || w.Program == "" {
		return false
	}
	shell := slices.Contains([]string{"sh", "bash", "dash"}, w.Program)
	return strings.HasPrefix(path.Base(words[0]), w.Program) || (shell && n.Up())
}

// WaitsForSpace reports whether a full file system blocks a thread. The server retries once a minute.
func WaitsForSpace(p *model.Process) bool {
	return strings.HasPrefix(p.State, "Waiting for someone to free space") || p.State == "Waiting for disk space"
}

func fullDisk(l Look) *Stall {
	var waiting []*model.Process
	for i := range l.Node.Sample.Processes.Rows {
		if p := &l.Node.Sample.Processes.Rows[i]; WaitsForSpace(p) {
			waiting = append(waiting, p)
		}
	}
	if waiting == nil {
		return nil
	}
	return &Stall{Cause: model.CauseDiskFull, Threads: waiting}
}
