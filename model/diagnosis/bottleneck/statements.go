package bottleneck

import (
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// A resource is something that a host measures by thread.
type resource struct {
	name     string
	ofThread func(threads.Cost) float64
	inAll    func(*model.HostUsage) float64 // in the same unit; 0 if unknown
}

var (
	cpuTime = resource{
		"the server's CPU time", func(c threads.Cost) float64 { return c.CPU.V },
		func(h *model.HostUsage) float64 { return h.ServerCPU.V * h.Cores.V },
	}
	diskReads   = resource{"the disk reads", func(c threads.Cost) float64 { return c.Reads.V }, allReads}
	diskWrites  = resource{"the disk writes", func(c threads.Cost) float64 { return c.Writes.V }, allWrites}
	diskTraffic = resource{"the disk I/O", func(c threads.Cost) float64 { return c.IO().V }, allTraffic}
)

// The device also counts other programs, such as a backup.
func allReads(h *model.HostUsage) float64 { return max(h.ServerReads.V, h.DiskReads.V) }

func allWrites(h *model.HostUsage) float64 {
	const overhead = 3 // the factor by which a file system's journal and metadata can multiply small synced writes
	return h.ServerWrites.V + max(h.DiskWrites.V-overhead*h.ServerWrites.V, 0)
}

func allTraffic(h *model.HostUsage) float64 { return allReads(h) + allWrites(h) }

// scarceIO returns what a full disk has too little of: a limit binds only one direction.
func (c *comparison) scarceIO() resource {
	switch limit := c.own.HostUsage().DiskLimit; {
	case c.value(diskLimit) < nearlyFull:
		return diskTraffic
	case limit == model.LimitReads || limit == model.LimitReadBytes:
		return diskReads
	}
	return diskWrites
}

// attribution is the part that clients' statements have in the use of a resource.
type attribution struct {
	resource
	share float64 // of all statements
	top   statementShare
}

// statementShare sums the costs of one statement, as shares of the whole.
type statementShare struct {
	rule.StatementLoad
	proven  float64  // the part of Share that is no guess
	threads []string // that run it now
}

// guessed reports whether the statement was mostly too short to be measured on its own.
func (s *statementShare) guessed() bool { return s.proven < s.Share/2 }

// attribute reports whether clients' statements account for most of a resource. Call it only if that is short: it asks
// the server whose threads they are.
func (c *comparison) attribute(r resource) (attribution, bool) {
	const most = 0.5
	readings := model.NodesWhere(c.own.measured, func(n *model.Node) bool { return n.Host.Threads != nil })
	if !serverIO.of(c.own).Known && len(readings) == 0 {
		return attribution{}, false
	}
	c.Want(c.own.Node, model.SubjectOSThreads)
	ids := c.own.Sample.Slow.OSThreads
	if ids == nil || c.own.Sample.At.Sub(ids.At) > expensiveExpires || len(readings) < leastReadings {
		c.incomplete = true
		return attribution{}, false
	}
	a := attribution{resource: r}
	for _, s := range r.shares(readings, ids) {
		a.share += s.Share
		if s.Share > a.top.Share {
			a.top = s
		}
	}
	return a, a.share >= most
}

// shares leaves out the clients that commit: they write the logs for everyone.
func (r resource) shares(readings []*model.Node, ids *model.OSThreads) (all []statementShare) {
	for _, n := range readings {
		// Each reading weighs the same, so that a burst of flushing hides nothing.
		whole := r.inAll(n.Host) * float64(len(readings))
		if whole == 0 {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			cost := threads.CostOf(n, p, ids)
			share := r.ofThread(cost) / whole
			runs := p.Active() && p.Query != ""
			if share == 0 || !runs || commits(p) {
				continue
			}
			form := sqltext.Normalise(p.Query)
			at := slices.IndexFunc(all, func(s statementShare) bool { return rule.SameForm(s.Form, form) })
			if at < 0 {
				at = len(all)
				all = append(all, statementShare{StatementLoad: rule.StatementLoad{Form: form, User: p.User}})
			}
			s := &all[at]
			s.Share += share
			if !cost.Guessed {
				s.proven += share
			}
			if n == readings[len(readings)-1] {
				s.threads = append(s.threads, strconv.FormatUint(p.ID, 10))
			}
		}
	}
	return all
}

// nameIn puts the costliest statement into a verdict, ahead of its other advice.
func (a *attribution) nameIn(b *rule.Bottleneck, n *model.Node) {
	const worthNaming = 0.2
	percent := func(share float64) string { return humanize.Percent(min(share, 1)) + " of " + a.name }
	top := &a.top
	b.Statement, b.Evidence = "", []model.Evidence{rule.Reported(n, "clients' statements", percent(a.share))}
	if top.Share < worthNaming {
		return
	}
	b.Statement = top.Draft(70)
	costliest := top.Draft(300) + ", run by " + mark.User(top.User)
	b.Evidence = append(b.Evidence, rule.Reported(n, "costliest statement", costliest))
	if top.guessed() {
		b.Do = []string{"Have " + b.Statement + " explained. It probably takes " + percent(top.Share) +
			" on " + n.Name + ", but is too short to be measured on its own."}
		b.Statement, b.Advice = "probably "+b.Statement, nil // nothing is killed on a guess
		return
	}
	first := "Start with " + b.Statement + ": it takes " + percent(top.Share) + " on " + n.Name
	if len(top.threads) > 0 {
		first += ", in " + humanize.Agree(len(top.threads), "thread ", "threads ") + humanize.Some(top.threads)
	}
	b.Do = slices.Insert(b.Do, 0, first+".")
}
