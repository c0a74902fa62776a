package replication

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/mark"
)

// unreadLinks finds servers whose replica status this account cannot read, so that a broken link would go unnoticed.
// If no link is known at all and there is no cluster, the headline reports this.
func unreadLinks(v *rule.View) []model.Finding {
	if v.Whole.PlainOnly() && !slices.ContainsFunc(v.Whole.Nodes, func(n *model.Node) bool { return len(n.Links()) > 0 }) {
		return nil
	}
	var f model.Finding
	var names, halted []string
	grant := ""
	for _, n := range v.Whole.Nodes {
		if !n.Up() || n.Sample.Slow.Replication == nil || n.Sample.Slow.Replication.Error == "" {
			continue
		}
		r := n.Sample.Slow.Replication
		grant, names, f.Nodes = cmp.Or(r.Grant, grant), append(names, n.Name), append(f.Nodes, n.ID)
		f.Evidence = append(f.Evidence, rule.Reported(n, "replica status", mark.Message(r.Error)))
		if receivesOnly(n) {
			halted = append(halted, n.Name)
			f.Evidence = append(f.Evidence, rule.Reported(n, "process list", "a Slave_IO thread, and no Slave_SQL thread"))
		}
	}
	if len(names) == 0 {
		return nil
	}
	f.Title = "Asynchronous replication is not checked on " + humanize.Some(names)
	f.Why = "If one of them replicates from another server, this account cannot see whether that link has stopped, or why."
	if grant == "" {
		f.Title += ": its state cannot be read"
		status := dialect.Of(&v.Whole.Node(f.Nodes[0]).Sample.Server).Status
		f.Do = []string{"Run " + status + " there, and check what keeps it from answering."}
		return []model.Finding{f}
	}
	f.Title += ": the account lacks " + grant
	f.Do = []string{"GRANT " + grant + " ON *.* to the account of galeratop, and start it again."}
	if len(halted) > 0 {
		f.Level, f.Kind = model.LevelWarning, model.KindFault
		f.Title = "Replication on " + humanize.Some(halted) + " receives but applies nothing; to see why, the account needs " + grant
	}
	return []model.Finding{f}
}

// receivesOnly reports whether a MariaDB server has an I/O thread but no SQL thread.
func receivesOnly(n *model.Node) bool {
	has := func(command string) bool {
		return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool { return p.Command == command })
	}
	return n.Sample.Slow.Replication.Applies == model.Off && has("Slave_IO") && !has("Slave_SQL")
}

// parallelSafe is the first MariaDB release whose members can apply a link in parallel.
const parallelSafe model.Release = 120101

// parallelLink finds members that apply a link with several threads where that is unsafe.
func parallelLink(_ *rule.View, l *link) *model.Finding {
	server, threads := &l.replica.Sample.Server, l.replica.Setting("slave_parallel_threads")
	if !l.intoCluster() || l.Idle() || server.Flavour != model.FlavourMariaDB || server.Release >= parallelSafe || model.ParseNum(threads).V < 2 ||
		strings.EqualFold(l.replica.Setting("slave_parallel_mode"), "none") {
		return nil
	}
	return &model.Finding{
		Title:    l.replica.Name + " applies the writes of " + l.name + " in parallel, which is unsafe on a member before MariaDB " + parallelSafe.String(),
		Why:      "The link commits in the order of its source and Galera in that of the cluster. Where the two disagree, the appliers can deadlock and stall the node.",
		Do:       l.fillNames([]string{"Stop replication on {replica}, set slave_parallel_threads=0, in its option file too, and start it again.", "Then watch its lag: one thread is slower."}),
		Evidence: []model.Evidence{rule.Reported(l.replica, "slave_parallel_threads", threads), rule.Reported(l.replica, "version", server.Version)},
	}
}
