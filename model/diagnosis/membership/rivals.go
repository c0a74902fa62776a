package membership

import (
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

var (
	rivalResolver = model.Rival{
		Cause: "each login waits for a name server (DNS) that does not answer",
		Check: "old connections still work, and \"getent hosts CLIENT_IP\" is slow on the host. skip_name_resolve avoids it",
	}
	rivalNoThread = model.Rival{
		Cause: "the server has no free thread or file for a new client",
		Check: "its error log names the thread pool or too many open files, and extra_port may still answer",
	}
	rivalInitConnect = model.Rival{
		Cause: "its init_connect is slow",
		Check: "root gets an answer at once: it does not run init_connect",
	}
	rivalFrozen = model.Rival{
		Cause: "the server or its host hangs",
		Check: "it does not answer on its own socket either. Look at the host's disk, memory and swap",
	}
	rivalPath = model.Rival{
		Cause: "the network or a firewall is in the way",
		Check: "the server answers on its own host",
	}
	rivalBindAddress = model.Rival{
		Cause: "the server listens on another address or port",
		Check: "\"ss -ltn\" on its host shows that. Look at bind-address, port and skip-networking",
	}
	rivalEnded = model.Rival{
		Cause: "the server was stopped or has crashed",
		Check: "its host has no server process, and the end of its error log says why",
	}
	rivalJoining = model.Rival{
		Cause: "the server is starting, or receiving an SST",
		Check: "its process runs, and so does a script wsrep_sst_ during an SST",
	}
)

// useRecovery is the way on from a guess: the recovery gets the proof before it proposes anything that can hurt.
const useRecovery = "Run galeratop recover: it checks the hosts first, and then proposes the next safe step."

// whySilent returns what may keep nodes from answering, as far as their hosts have not told.
func whySilent(v *rule.View, nodes ...*model.Node) (rivals []model.Rival) {
	for _, n := range nodes {
		if v.OutageOf(n.ID).Explained() || LockedOut(n) {
			continue
		}
		for _, rival := range silenceRivals(v, n) {
			rivals = lists.AppendNew(rivals, rival)
		}
	}
	return rivals
}

func silenceRivals(v *rule.View, n *model.Node) []model.Rival {
	refused := n.Failure != nil && n.Failure.Kind == model.FailRefused
	switch {
	case rule.Ruling(v).StillCommits(n.ID):
		return []model.Rival{rivalResolver, rivalNoThread, rivalPath}
	case mute(n):
		return []model.Rival{rivalResolver, rivalNoThread, rivalFrozen, rivalInitConnect, rivalPath}
	case refused && judge.IsMember(n):
		return []model.Rival{rivalJoining, rivalEnded, rivalPath, rivalBindAddress}
	case refused:
		return []model.Rival{rivalEnded, rivalJoining, rivalPath}
	}
	return []model.Rival{rivalPath, rivalFrozen, rivalEnded}
}

func mute(n *model.Node) bool { return n.Failure != nil && n.Failure.Mute }
