package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// RecordLoss stores lost writes, or their end, here and for colleagues. A node that is given up gets no note, since its
// SST would delete it.
func (r *Runner) RecordLoss(ctx context.Context, lost model.LostWrites) error {
	s := r.Latest()
	if s == nil {
		return errNoSnapshot
	}
	kept := model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool { return !s.GivenUp(n.ID) })
	return errors.Join(r.apart.AddLoss(s, lost), r.Options.Hosts.NoteLoss(ctx, kept, lost))
}

// EndLoss is RecordLoss for an end that this user has found or chosen now.
func (r *Runner) EndLoss(ctx context.Context, lost model.LostWrites, outcome model.LossOutcome) error {
	lost.End = &model.LossEnd{Outcome: outcome, By: statefile.Who(), At: r.Options.Clock()}
	return r.RecordLoss(ctx, lost)
}

// DismissLosses records that the user does without these writes. It takes effect only if the audit log can be written.
func (r *Runner) DismissLosses(ctx context.Context, open []model.LostWrites) (err error) {
	if r.Options.Session.ReadOnly {
		return errors.New(ReadOnly)
	}
	line := &AuditLine{
		Version: AuditVersion, At: r.Options.Clock(), Event: "writes-dismissed", Run: randomID(),
		Cluster: r.Options.Session.Cluster, Action: "salvage",
	}
	if err := r.Options.Audit.write(line); err != nil {
		return fmt.Errorf("the audit log cannot be written: %w", err)
	}
	for _, lost := range open {
		err = cmp.Or(r.EndLoss(ctx, lost, model.LossDismissed), err)
	}
	return err
}

// EndedLosses returns the IDs of the cluster's lost writes that are no longer open.
func (r *Runner) EndedLosses() (ids []string) {
	for _, lost := range r.apart.Losses(r.Latest()) {
		if lost.End != nil {
			ids = append(ids, lost.ID)
		}
	}
	return ids
}
