package service

import (
	"cmp"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
)

// This file decides whether one start asks for mariabackup in place of a method that would stop all writes. The
// joiner's method is the one that both sides use.

// BackupMethod does not lock its donor.
const BackupMethod = "mariabackup"

// automaticAccount is the first release that needs no account for Method, which we could not try.
const automaticAccount model.Release = 110600

// OnlyWriter returns the only node that takes writes, or nil.
func OnlyWriter(s *model.Snapshot) *model.Node {
	writers := progress.Writers(s)
	if len(writers) == 0 { // a finding about the outage may not have ended yet
		writers = model.NodesWhere(s.Members().Nodes, (*model.Node).Synced)
	}
	if len(writers) != 1 {
		return nil
	}
	return writers[0]
}

// StartJudge is MayStart.
type StartJudge func(*model.Snapshot, actions.HostOrder) actions.Check

// SSTByBackup reports whether the SST of an order would lock the only writer, and Method is known to work.
func SSTByBackup(s *model.Snapshot, o actions.HostOrder, mayStart StartJudge) bool {
	donor, own := OnlyWriter(s), readingOf(o, o.Node)
	if donor == nil || !canDonate(donor) || o.Attempts[o.Node] != nil {
		return false
	}
	if !isPlain(own) || !isPlain(readingOf(o, donor.ID)) || !own.CanSetMethod {
		return false
	}
	options := own.Start.Options.Value.Values
	if !progress.LocksDonor(progress.Method(s.Node(o.Node), own.Flavour, options)) {
		return false
	}
	changed := *own
	changed.Start = new(*own.Start)
	changed.Start.Options.Value.Values = maps.Clone(options)
	changed.Start.Options.Value.Values["wsrep_sst_method"] = BackupMethod
	o.Readings = slices.Clone(o.Readings)
	o.Readings[slices.Index(o.Readings, own)] = &changed
	return mayStart(s, o).Verdict == actions.Met
}

func readingOf(o actions.HostOrder, node string) *inventory.Reading {
	all := slices.DeleteFunc(slices.Clone(o.Readings), func(r *inventory.Reading) bool { return r.Node != node })
	if len(all) == 0 {
		return nil
	}
	return slices.MaxFunc(all, func(a, b *inventory.Reading) int { return a.At.Compare(b.At) })
}

func canDonate(n *model.Node) bool {
	if n.Sample.Server.Release < automaticAccount {
		return false
	}
	account, read := n.Running("wsrep_sst_auth")
	return read && account == "" && model.ParseFlag(n.Setting("wsrep_sst_donor_rejects_queries")) != model.On
}

// isPlain reports whether a host's programs were read, and it encrypts no SST: the methods differ in that.
func isPlain(r *inventory.Reading) bool {
	if r == nil || r.Start == nil || r.Start.Options.Value.Values == nil {
		return false
	}
	t := r.Start.Around.Transfer
	is := t.Value.Options
	tls := cmp.Or(is["tcert"], is["ssl_cert"], is["ssl_ca"], is["ssl_server_cert"], is["ssl_mode"])
	return t.Known() && t.Value.Programs.Known() && tls == ""
}
