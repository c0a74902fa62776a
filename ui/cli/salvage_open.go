package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// trackLosses learns from hosts and servers what has become of the lost writes, and tells colleagues of a restore.
func trackLosses(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target,
) (*model.Snapshot, error) {
	col := sessions.quietCollector(t)
	col.Demand(model.SubjectVariables)
	first, stop, err := Start(ctx, col, t, false)
	if err != nil {
		return nil, err
	}
	s, hosts, store := awaitMembers(ctx, col, first), HostsOf(t), sessions.state().partings
	stop()
	err = salvage.Tracker{Store: store, Hosts: &hosts, Driver: t.Driver}.Refresh(ctx, s)
	if !t.ReadOnly {
		err = errors.Join(err, hosts.NoteEnds(ctx, s.Members().Nodes, store.Losses(s)))
	}
	if err != nil {
		std.warn(model.Printable(err.Error(), 500))
	}
	return s, nil
}

// findSaved returns the files of open losses that can be read here, the newest first, and a line for each other.
func findSaved(losses []model.LostWrites, own []string) (paths, elsewhere []string) {
	for _, lost := range slices.Backward(losses) {
		if lost.End != nil {
			continue
		}
		candidates := slices.Concat([]string{lost.File}, own)
		if i := slices.IndexFunc(candidates, func(path string) bool { return hasLoss(path, lost.ID) }); i >= 0 {
			paths = append(paths, candidates[i])
		} else {
			elsewhere = append(elsewhere, describeLoss(&lost))
		}
	}
	return paths, elsewhere
}

// hasLoss does not trust the path: it may come from a note, and be that of another machine.
func hasLoss(path, id string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	return slices.Contains(salvage.LossesIn(path), id)
}

func describeLoss(l *model.LostWrites) string {
	what := humanize.Count(l.Transactions, "lost transaction") + " of " + l.Node
	text := l.By + " has saved " + what + " in " + l.File
	if l.File == "" {
		what = "The writes of " + l.Node
		text = l.By + " could save no writes of " + l.Node + "; only a copy of its data has them"
	}
	if l.End != nil {
		at := l.End.At.Local().Format(time.DateTime)
		text = fmt.Sprintf("%s: %s, as %s noted at %s", what, l.End.Outcome, l.End.By, at)
	}
	return model.Printable(text, 1000)
}

// reportEnded says so, and returns true, if there were losses and none is open.
func reportEnded(std *streams, losses []model.LostWrites) bool {
	if len(losses) == 0 || slices.ContainsFunc(losses, func(l model.LostWrites) bool { return l.End == nil }) {
		return false
	}
	var out strings.Builder
	for i := range losses {
		out.WriteString(humanize.Hanging("", describeLoss(&losses[i])+".", std.columns()))
	}
	_, _ = fmt.Fprintln(std.out, out.String()+"No lost writes are open. For the files all the same, add --output.")
	return true
}

// dismissLosses ends the warning of lost writes for everybody, once the person has typed the cluster's name.
func dismissLosses(ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags) error {
	if !std.onTerminal() {
		return usage("--dismiss asks for the cluster's name and needs a terminal")
	}
	t, audit, err := procedureTarget(ctx, res, sessions.state(), f)
	if err != nil {
		return err
	}
	w, _, stop, err := startWalkthrough(ctx, std, sessions, t, HostsOf(t), audit, true, 0)
	if err != nil {
		return err
	}
	defer stop()
	open, name := w.Runner.Latest().LostWrites, w.Runner.Options.Session.Cluster
	if len(open) == 0 {
		w.Print("No lost writes of this cluster are open.")
		return nil
	}
	for i := range open {
		w.Print(describeLoss(&open[i]) + ".")
	}
	w.Print("What is not restored stays lost, and nobody is warned again. The files are kept.")
	safe.Go(w.ReadInput)
	for {
		line, err := w.Prompt(ctx, "Type "+name+" to do without these writes, q to leave:")
		if err != nil {
			return err
		}
		if line == name {
			break
		}
	}
	if err := w.Runner.DismissLosses(ctx, open); err != nil {
		return err
	}
	w.Print("The lost writes are dismissed.")
	return nil
}
