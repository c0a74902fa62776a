package headroom

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// Answer says whether the other nodes could take the clients of one that fails.
type Answer string

// The answers.
const (
	Fits       Answer = "yes"
	Overloads  Answer = "no"
	NoSurvivor Answer = "no_survivor" // no other node is Synced, or a crash can cost the quorum
	Unknown    Answer = "unknown"
)

// fullCPU is below 1 because a busy CPU hides the work that waits for it.
const fullCPU = 0.9

// Takeover is the worst case of one Synced node failing, with its clients spread evenly over the others. Disks and
// appliers are left out, since every node applies all writes already.
type Takeover struct {
	Answer      Answer `json:"answer"`
	CPU         Moved  `json:"cpu,omitzero"`
	Connections Moved  `json:"connections,omitzero"`
}

// Moved is what the fullest node would have used without the node Failed.
type Moved struct {
	Peak
	Failed string `json:"without"`
}

// member has the minutes of a Synced node.
type member struct {
	*model.Node
	// limit is its cores or its max_connections; 0 if unknown.
	limit float64
	// own is what the server used, in the unit of limit. It moves if the node fails.
	own []minute
	// host is the share of limit that all processes used. It is nil for what servers do not share.
	host []minute
}

func takeover(s *model.Snapshot, known record) Takeover {
	cpu, connections := make([]member, 0, len(s.Nodes)), make([]member, 0, len(s.Nodes))
	for _, n := range model.NodesWhere(s.Nodes, (*model.Node).Synced) {
		minutes := func(m metrics.Metric) []minute { return known.together(n, m) }
		cpu = append(cpu, member{n, n.HostUsage().Cores.V, minutes(metrics.ServerCores), minutes(metrics.CPU)})
		most := float64(setting(n, "max_connections"))
		connections = append(connections, member{n, most, minutes(metrics.Connections), nil})
	}
	fragile := slices.ContainsFunc(s.Components, func(c model.Component) bool {
		return c.Primary && c.Quorum != nil && c.Quorum.Crashes == 0
	})
	if len(cpu) < 2 || fragile {
		return Takeover{Answer: NoSurvivor}
	}
	t := Takeover{Answer: Unknown, CPU: worstMove(CPU, cpu)}
	t.Connections = worstMove(model.Connections, connections)
	switch {
	case t.CPU.Share.V >= fullCPU || t.Connections.Share.V >= 1:
		t.Answer = Overloads
	case t.CPU.Share.Known && t.Connections.Share.Known:
		t.Answer = Fits
	}
	return t
}

// worstMove tries each failure on each survivor. It is unknown unless all members were measured in the same minute.
func worstMove(of model.Resource, all []member) (worst Moved) {
	minutes := slices.Clone(all[0].own)
	for back := range minutes {
		minutes[back].Seconds = 60
		for _, m := range all {
			if m.limit <= 0 {
				return Moved{}
			}
			minutes[back].Seconds = min(minutes[back].Seconds, m.own[back].Seconds)
			if m.host != nil {
				minutes[back].Seconds = min(minutes[back].Seconds, m.host[back].Seconds)
			}
		}
	}
	for _, failed := range all {
		for _, to := range all {
			if to.Node == failed.Node {
				continue
			}
			part, hostPart := 1/float32(len(all)-1), hostPart(all, failed, to)
			for back := range minutes {
				moved := failed.own[back].Mean / float32(to.limit)
				minutes[back].Mean = to.own[back].Mean/float32(to.limit) + part*moved
				if to.host != nil {
					minutes[back].Mean = max(minutes[back].Mean, to.host[back].Mean+hostPart*moved)
				}
			}
			peak := busiest(minutes)
			if peak.Share.Known && (!worst.Share.Known || peak.Share.V > worst.Share.V) {
				peak.Node, peak.Of = to.Name, of
				worst = Moved{peak, failed.Name}
			}
		}
	}
	return worst
}

// hostPart returns the part of a failed node's work that a survivor's host gains. The host gets a part for each
// survivor on it, and loses the whole if the failed node ran there too.
func hostPart(all []member, failed, to member) (part float32) {
	name := to.Sample.Server.Hostname
	for _, m := range all {
		switch {
		case m.Node != to.Node && (name == "" || m.Sample.Server.Hostname != name):
		case m.Node == failed.Node:
			part--
		default:
			part += 1 / float32(len(all)-1)
		}
	}
	return part
}
