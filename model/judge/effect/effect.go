// Package effect says what an action does to a cluster, and which guards follow from that. An action declares its effect
// and picks no guards. Packages nodes and service prove each guard, over SQL and on hosts.
package effect

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Guard is something that must hold before an action runs.
type Guard uint8

// The guards.
const (
	OneSide          Guard = iota // there is one Primary Component, or the node is on the side that loses
	OnePrimary                    // there is one Primary Component
	Stable                        // the membership is not changing
	QuorumStays                   // the rest stays Primary if the node leaves in order
	QuorumSurvives                // the rest stays Primary if the node vanishes
	OthersSynced                  // no other member is joining or silent
	DonorStays                    // another node could give a joiner the data that is kept
	ClientsServed                 // another node can take the clients
	NotDonor                      // no transfer or backup depends on the node
	CertificatesLast              // the members would let it in again
	WayBack                       // it can be started again from here
	NotGivenUp                    // nobody has given up the node's data
	KeptData                      // the node has the data that is kept
	SourceKept                    // so has the node that it will get data from
	DonorFree                     // a donor with that data is free
	NoOtherPrimary                // no other member is Primary, or might be
	MostAdvanced                  // no other member has writes that the node lacks
	MayStart                      // preflight lets the server start
	DataSafe                      // no SST replaces data that is nowhere else, or spreads damage

	// Count is the number of guards.
	Count
)

// Effect is what an action does, as the guards that it needs, in the order in which they are shown.
type Effect []Guard

// The effects.
var (
	// Adjusts changes nothing that clients, quorum or the choice of data depend on.
	Adjusts = Effect{}
	// TakesOut takes a node away from its clients.
	TakesOut = Effect{ClientsServed}
	// Desyncs makes health checks take a node out, and no joiner can use it.
	Desyncs = Effect{NotDonor, DonorStays, ClientsServed}
	// Leaves ends a node's membership in order.
	Leaves = Effect{NotDonor, QuorumStays, ClientsServed, CertificatesLast}
	// Stops ends its server in order.
	Stops = Effect{OneSide, Stable, QuorumStays, OthersSynced, DonorStays, ClientsServed, NotDonor, CertificatesLast}
	// Expels removes a member that hangs, as a crash would.
	Expels = Effect{QuorumSurvives}
	// StaysDown leaves a server stopped.
	StaysDown = Effect{WayBack}
	// Opens lets clients or replication write to a node.
	Opens = Effect{NotGivenUp}
	// Joins starts a server that gets what it lacks from a donor.
	Joins = Effect{DonorFree, MayStart, DataSafe}
	// MakesPrimary makes a node's data that of the cluster.
	MakesPrimary = Effect{NoOtherPrimary, KeptData, MostAdvanced, MayStart}
	// ChoosesSource decides where a node's data comes from: a source of replication, or a donor.
	ChoosesSource = Effect{SourceKept}
	// ChangesSchema changes a table through a node.
	ChangesSchema = Effect{OnePrimary, Stable, KeptData}
)

// And returns the effect of an action that does both.
func (e Effect) And(other Effect) Effect { return slices.Concat(e, other) }

// Elects reports whether the action makes a node Primary, or prepares that. It compares members only, and no replicas.
func (e Effect) Elects() bool { return slices.Contains(e, NoOtherPrimary) }

// OfSetting returns the effect of giving a variable a value.
func OfSetting(name, value string) Effect {
	switch name {
	case "read_only", "super_read_only", "offline_mode":
		if model.ParseFlag(value) != model.Off {
			return TakesOut
		}
	case "wsrep_sst_donor":
		return ChoosesSource
	}
	return Adjusts
}

// SplitBrain is the risk of every action that makes a node Primary.
const SplitBrain = "A split brain follows if an unseen node or arbitrator is still Primary."

// ReturnWarning says what no action here can prevent: that a node which was declared lost joins a cluster that has kept
// its history.
func ReturnWarning(name string) string {
	return "If " + name + " starts again, it may join by IST, keep rows that the others lack, and report Synced. " +
		"Before its host gets power, take it off the network. Connect it only after you have stopped its server " +
		"and removed its grastate.dat, gvwstate.dat and galera.cache."
}
