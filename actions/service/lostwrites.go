package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// lostWritesTime bounds the reading of both gcaches.
const lostWritesTime = 10 * time.Minute

// pagesTime bounds the reading of the page files, since clients may still write to the node meanwhile.
const pagesTime = 10 * time.Second

// hasOwnWrites reports whether the node is known to have writes that the cluster may lack.
func (c *hostCase) hasOwnWrites() bool {
	head, at := c.mostAdvanced(), c.reading().Position()
	ahead := head != nil && at.Exact() && at.Seqno > head.Status().LastCommitted.V
	return ahead || c.onLosingSide() || HasDiverged(c.Snapshot, c.node.ID)
}

// SavedBefore reports whether an earlier try of an SST has dealt with a node's own writes, and missed none. That try
// has removed the gcache, so it is no loss that they cannot be read again. r, the reading of its host, may be nil.
func SavedBefore(s *model.Snapshot, n *model.Node, r *inventory.Reading) bool {
	parting := s.Divergence(n.ID)
	if r == nil || r.State == nil || parting == nil || parting.Since.IsZero() {
		return false
	}
	if slices.ContainsFunc(s.LostWrites, func(l model.LostWrites) bool { return l.Node == n.Name && l.Incomplete }) {
		return false
	}
	// An SST by rsync leaves the file of an earlier incident in place.
	return !r.State.PreparedForSST().Before(parting.Since.Truncate(time.Second))
}

// keepingPages returns a stop that saves the write-sets which the server deletes then. Nothing that goes wrong there
// keeps a split brain going: those seqnos are reported as missing.
func keepingPages(stop func(context.Context, *hostWork) error) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		// The node need not answer: closing it to its clients has just cut our connection too.
		if !w.hasOwnWrites() {
			return stop(ctx, w)
		}
		brief, cancel := context.WithTimeout(ctx, pagesTime)
		defer cancel()
		paged, unsaved := sides.OnHost(w.hosts, w.node, w.reading()).ReadPages(brief)
		if err := ctx.Err(); err != nil {
			return err
		}
		err := stop(ctx, w)
		if len(paged) > 0 {
			unsaved = cmp.Or(w.savePages(context.WithoutCancel(ctx), paged), unsaved)
		}
		if unsaved != nil {
			w.note(humanize.Join("The page files of the gcache, if there were any, were not all saved.", unsaved.Error()))
		}
		return err
	}
}

// lostWritesDir keeps the writes of a demo, which has a log of its own, from passing for the newest real ones.
func (w *hostWork) lostWritesDir() string {
	log := w.run.Runner.Options.Audit.Path
	if filepath.Base(log) != statefile.Audit {
		return log + ".lost-writes"
	}
	return salvage.Dir(filepath.Dir(log))
}

func (w *hostWork) pagesAt(stop history.Position) salvage.Pages {
	return salvage.PagesOf(w.lostWritesDir(), w.node.Name, stop.UUID, stop.Seqno)
}

func (w *hostWork) savePages(ctx context.Context, paged []*writeset.Transaction) error {
	pollHost(ctx, w.run, w.subject)
	at := w.subject.Reading(w.node.ID).Position()
	if !at.Exact() {
		return errors.New("the stop has left no position in grastate.dat")
	}
	return w.pagesAt(at).Save(paged, w.run.Runner.Options.Clock())
}

// servesSameSide reports whether another node that is given up is still in the node's Primary Component.
func (c *hostCase) servesSameSide(n *model.Node) bool {
	side := c.Primary()
	sameSide := side != nil && slices.Contains(side.Nodes, n.ID)
	return n != c.node && sameSide && c.lost(n.ID)
}

const saveLine = "read its gcache, and save its own writes here"

func (w *hostWork) lossAfterStop() LossKind {
	if w.hasOwnWrites() && w.node.Up() { // the sample is from before the stop
		return LossWrites
	}
	return w.loss().Kind
}

// saveWrites saves what only a stopped node has, unless that is done. The right to read a gcache is optional, so only a
// broken connection, or a failure to store what was read, is an error. Whatever is missed goes into the node's reading.
func (w *hostWork) saveWrites(ctx context.Context) error {
	r, kind := w.reading(), w.lossAfterStop()
	needless := slices.Contains([]LossKind{LossEmpty, LossBehind, LossRestored}, kind)
	saveDone := r.Saved || w.subject.order.Copied
	if saveDone || needless || r.State.Server.Value.Running {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lostWritesTime)
	defer cancel()
	donor := w.keptNode()
	if donor == nil {
		return nil
	}
	saved, err := w.readSides(ctx, donor)
	if err != nil {
		return fmt.Errorf("the writes that only %s has could not be saved: %w", w.node.Name, err)
	}
	if len(saved.Lost.Transactions) == 0 && SavedBefore(w.Snapshot, w.node, r) {
		return nil
	}
	after := *r // readings are shared
	after.Saved = donor.Synced()
	saved.Recall(w.lostWritesDir())
	switch {
	case w.awaitsFork(saved):
		after.Saved = false
	case kind == LossWrites:
		after.Unsaved = saved.Lost.Missing()
	}
	lost := w.describeLost(saved)
	// Where nothing says that it has writes of its own, all its gcache would pass for lost.
	if len(saved.Lost.Transactions) > 0 && (kind == LossWrites || !saved.Lost.ForkUnknown()) {
		saved.Losses = []string{lost.ID}
		if lost.File, err = w.store(ctx, saved, donor); err != nil {
			return fmt.Errorf("the writes that only %s has could not be saved: %w", w.node.Name, err)
		}
	}
	if err := w.recordLoss(ctx, saved, lost, kind); err != nil {
		w.note(humanize.Sentence(err.Error()))
	}
	w.subject.addReadings(&after)
	return nil
}

// describeLost derives the ID from where the node has stopped, so that a second save is no second loss.
func (w *hostWork) describeLost(saved *salvage.Saved) model.LostWrites {
	at, now := w.reading().Position(), w.run.Runner.Options.Clock()
	if !at.Exact() {
		at.Seqno = cmp.Or(saved.Lost.Span().Last, now.Unix())
	}
	id := fmt.Sprintf("%.8x", writeset.Checksum(fmt.Appendln(nil, w.node.Name, at.UUID, at.Seqno)))
	// After a crash, a first attempt may have known no position.
	if p := w.Divergence(w.node.ID); p != nil {
		for _, old := range w.LostWrites {
			if old.Node == w.node.Name && old.At.After(p.Since) {
				id = old.ID
			}
		}
	}
	return model.LostWrites{
		ID: id, Node: w.node.Name, First: firstWrite(saved.Lost), Transactions: len(saved.Lost.Transactions),
		Incomplete: saved.Lost.Missing() != "", By: statefile.Who(), At: now,
	}
}

func firstWrite(side *sides.Side) string {
	if len(side.Transactions) == 0 {
		return ""
	}
	return fmt.Sprintf("%d-%x", side.Transactions[0].Seqno, side.Transactions[0].ID)
}

// recordLoss opens the problem, unless nothing is lost. It ends those that this comparison refutes: the person has
// chosen the other side after all, or a gcache that could not be read before has no writes of its own.
func (w *hostWork) recordLoss(ctx context.Context, saved *salvage.Saved, lost model.LostWrites, kind LossKind) error {
	runner, failures := w.run.Runner, []error(nil)
	for _, old := range w.LostWrites {
		isOnKeptSide := old.First != "" && !old.Incomplete && old.First == firstWrite(saved.Kept)
		readAtLast := old.ID == lost.ID && old.Incomplete && !lost.Incomplete
		provedEmpty := readAtLast && lost.Transactions == 0
		if isOnKeptSide || provedEmpty {
			failures = append(failures, runner.EndLoss(ctx, old, model.LossKept))
		}
	}
	if lost.File != "" || (lost.Incomplete && kind == LossWrites) {
		failures = append(failures, runner.RecordLoss(ctx, lost))
	}
	return errors.Join(failures...)
}

// awaitsFork reports whether a save at the stop is to be repeated before the SST. By then, another node of the side may
// have shown where their writes begin.
func (w *hostWork) awaitsFork(saved *salvage.Saved) bool {
	others := w.Others(func(n *model.Node) bool { return w.lost(n.ID) })
	return w.run.Plan.Action == Stop && len(others) > 0 && saved.Lost.ForkUnknown() && saved.Lost.Unread == ""
}

// keptNode returns the node to compare with: a donor, or else the most advanced one that is not given up; nil if none.
func (w *hostWork) keptNode() *model.Node {
	donors := model.NodesWhere(judge.Of(w.Snapshot).Donors(w.node.ID), func(n *model.Node) bool { return !w.lost(n.ID) })
	if len(donors) > 0 {
		return sides.Counterpart(donors, w.run.Runner.Logs(), w.reading().Position().UUID)
	}
	known := w.Others(func(n *model.Node) bool { return !w.lost(n.ID) && w.subject.Reading(n.ID) != nil })
	if len(known) == 0 {
		return nil
	}
	return slices.MaxFunc(known, func(a, b *model.Node) int {
		return cmp.Compare(w.subject.Reading(a.ID).Position().Seqno, w.subject.Reading(b.ID).Position().Seqno)
	})
}

func (w *hostWork) readSides(ctx context.Context, other *model.Node) (_ *salvage.Saved, err error) {
	logs, theirs, stopped := w.run.Runner.Logs(), w.subject.Reading(other.ID), *w.node
	stopped.Link = model.LinkDown // its last sample may be older than its last write
	lost, kept := sides.OnHost(w.hosts, &stopped, w.reading()), sides.OnHost(w.hosts, other, theirs)
	lost.Log, kept.Log = logs[w.node.ID], logs[other.ID]
	if log, _ := w.hosts.Log(ctx, other); log != nil && log.Founded != nil {
		kept.Log = log // the collector's may be from before the bootstrap, or not have arrived
		if at := other.Status(); other.Up() {
			// With Galera 3, only this shows that anything was written in its last view.
			log.SetPosition(history.Position{UUID: at.ClusterStateUUID, Seqno: at.LastCommitted.V})
		}
	}
	if lost.Paged, err = w.pagesAt(w.reading().Position()).Load(); err != nil {
		w.report(err.Error()) // their seqnos become a gap
	}
	var fork int64
	if !other.Up() && WhyRestored(theirs, kept.Log) != "" {
		fork = theirs.Position().Seqno + 1
	}
	both := sides.Compare(ctx, fork, lost, kept)
	if lost.Disconnected != nil {
		return nil, lost.Disconnected
	}
	return &salvage.Saved{Cluster: w.run.Plan.Cluster, Lost: both[0], Kept: both[1]}, nil
}

func (w *hostWork) store(ctx context.Context, saved *salvage.Saved, kept *model.Node) (path string, err error) {
	options := &w.run.Runner.Options
	saved.Stayed = w.stayedBehind(ctx, kept)
	if kept.Up() {
		if session, err := db.Dial(ctx, options.Driver, kept.Address, kept.Sample.Server.SparePort); err == nil {
			_ = saved.Define(ctx, session) // salvage says which are missing, and can read them later
			session.Close()
		}
	}
	err = statefile.WriteAnywhere(w.lostWritesDir(), func(dir string) (err error) {
		path, err = saved.Save(dir, options.Clock())
		if err == nil {
			w.leave(toSalvage(saved, path))
		}
		return err
	})
	return path, err
}

// toSalvage names each write, since the file of another node of that side may have them all.
func toSalvage(saved *salvage.Saved, path string) actions.LeftItem {
	all := saved.Lost.Transactions
	item := actions.LeftItem{Loss: cmp.Or(saved.Losses...)}
	for _, t := range all {
		item.Parts = append(item.Parts, fmt.Sprint(saved.Lost.History, t.Seqno, t.ID))
	}
	item.Text = "galeratop has saved " + humanize.Count(len(all), "lost transaction") + " of " + saved.Lost.Node + ". " +
		"To get them back, run: galeratop salvage " + path
	return item
}
