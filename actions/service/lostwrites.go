package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/writeset/salvage"
	"github.com/galeratop/galeratop/internal/writeset/sides"
	"github.com/galeratop/galeratop/phrase"
)

// lostWritesTime bounds the reading of both gcaches.
const lostWritesTime = 10 * time.Minute

// hasOwnWrites reports whether the node is known to have writes that the cluster may lack.
func (c *hostCase) hasOwnWrites() bool {
	head, at := c.mostAdvanced(), c.reading().Position()
	ahead := head != nil && at.Exact() && at.Seqno > head.Status().LastCommitted.V
	givenUp := c.GivenUp(c.node.ID) || c.onLosingSide()
	return ahead || givenUp || c.Divergence(c.node.ID) != nil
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
	err = statefile.WriteAnywhere(salvage.Dir(filepath.Dir(options.Audit.Path)), func(dir string) (err error) {
		path, err = saved.Save(dir, options.Clock())
		return err
	})
	return "saved " + phrase.Count(len(saved.Lost.Transactions), "lost transaction") +
		". To get them back: galeratop salvage " + path, err
}
