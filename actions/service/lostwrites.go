package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/writeset"
	"github.com/galeratop/galeratop/internal/writeset/salvage"
	"github.com/galeratop/galeratop/internal/writeset/sides"
	"github.com/galeratop/galeratop/phrase"
)

// lostWritesTime bounds the reading of both gcaches.
const lostWritesTime = 10 * time.Minute

// pagesTime bounds the reading of the page files, since clients may still write to the node meanwhile.
const pagesTime = 10 * time.Second

// hasOwnWrites reports whether the node is known to have writes that the cluster may lack.
func (c *hostCase) hasOwnWrites() bool {
	head, at := c.mostAdvanced(), c.reading().Position()
	ahead := head != nil && at.Exact() && at.Seqno > head.Status().LastCommitted.V
	givenUp := c.GivenUp(c.node.ID) || c.onLosingSide()
	return ahead || givenUp || c.Divergence(c.node.ID) != nil
}

// keepingPages returns a stop that saves the write-sets which the server deletes then. Nothing that goes wrong there
// keeps a split brain going: those seqnos are reported as missing.
func keepingPages(stop func(context.Context, *hostWork) error) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		if !w.node.Up() || !w.hasOwnWrites() {
			return stop(ctx, w)
		}
		brief, cancel := context.WithTimeout(ctx, pagesTime)
		defer cancel()
		paged, unsaved := sides.OnHost(w.hosts, w.node, nil).ReadPages(brief)
		if err := ctx.Err(); err != nil {
			return err
		}
		err := stop(ctx, w)
		if len(paged) > 0 {
			unsaved = cmp.Or(w.savePages(context.WithoutCancel(ctx), paged), unsaved)
		}
		if unsaved != nil {
			w.run.Note = "the page files of its gcache, if it had any, were not all saved: " + unsaved.Error()
		}
		return err
	}
}

func (w *hostWork) lostWritesDir() string {
	return salvage.Dir(filepath.Dir(w.run.Runner.Options.Audit.Path))
}

func (w *hostWork) pagesAt(stop host.Position) salvage.Pages {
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

// savingLostWrites returns the first task of a row that replaces a node's data. The server is stopped by then. The
// right to read a gcache is optional, so only a broken connection, or a failure to store what was read, stops the task.
func savingLostWrites(t task) task {
	run := t.run
	t.run = func(ctx context.Context, w *hostWork) error {
		if w.hasOwnWrites() {
			note, err := w.saveLostWrites(ctx)
			if err != nil {
				return fmt.Errorf("its own writes could not be saved, so nothing was changed: %w", err)
			}
			w.report(note)
			w.run.Note = w.node.Name + ": " + note
		}
		return run(ctx, w)
	}
	return t
}

func (w *hostWork) saveLostWrites(ctx context.Context) (note string, err error) {
	donors := judge.Of(w.Snapshot).Donors(w.node.ID)
	if len(donors) == 0 {
		return "its own writes were not saved: no node of the kept side is Synced", nil
	}
	ctx, cancel := context.WithTimeout(ctx, lostWritesTime)
	defer cancel()
	donor, options, logs := slices.MinFunc(donors, judge.BySeniority), &w.run.Runner.Options, w.run.Runner.Logs()
	lost, kept := sides.OnHost(w.hosts, w.node, w.reading()), sides.OnHost(w.hosts, donor, nil)
	lost.Log, kept.Log = logs[w.node.ID], logs[donor.ID]
	if lost.Paged, err = w.pagesAt(w.reading().Position()).Load(); err != nil {
		w.report(err.Error()) // their seqnos become a gap
	}
	both := sides.Compare(ctx, 0, lost, kept)
	if lost.Disconnected != nil {
		// Not wrapped: it would pass for the error of the task's own command, which may have taken effect.
		return "", errors.New(lost.Disconnected.Error())
	}
	saved := &salvage.Saved{Cluster: w.run.Plan.Cluster, Lost: both[0], Kept: both[1]}
	if len(saved.Lost.Transactions) == 0 {
		return "no writes of its own were saved: " + cmp.Or(saved.Lost.Missing(), "its gcache has none"), nil
	}
	if session, err := ask.Dial(ctx, options.Driver, donor.Address, donor.Sample.Server.SparePort); err == nil {
		_ = saved.Define(ctx, session) // salvage says which are missing, and can read them later
		session.Close()
	}
	var path string
	err = statefile.WriteAnywhere(w.lostWritesDir(), func(dir string) (err error) {
		path, err = saved.Save(dir, options.Clock())
		return err
	})
	return "saved " + phrase.Count(len(saved.Lost.Transactions), "lost transaction") +
		". To get them back: galeratop salvage " + path, err
}
