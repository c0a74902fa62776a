package faults

import (
	"context"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// obey takes the first step that can hurt, and sees how the clients fare. before is their commits per second.
func (r *staging) obey(truth *incident, s *model.Snapshot, before float64) {
	at := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return len(f.Steps) > 0 && f.Kind == model.KindFault })
	if at < 0 {
		return
	}
	step := s.Findings[at].Steps[0]
	for _, n := range r.c.Nodes() {
		if slices.ContainsFunc(step.Nodes, func(id string) bool { return s.Node(id).Address == n.Address }) {
			r.take(step, n)
			if n == truth.writer && judge.Removes(step.Effect) { // as a balancer would
				others := slices.DeleteFunc(r.c.Nodes(), func(o *cluster.Node) bool { return o == n || !o.Running() })
				r.repeat(others[0], 12, 150*time.Millisecond, truth.load, r.witness)
			}
		}
	}
	wanted := before / 2
	if step.Cures && len(truth.faults) == 1 { // a second fault may be hidden behind the first
		wanted = max(wanted, usual/5)
	}
	var after float64
	for tries := 0; tries == 0 || (after < wanted && tries < 8); tries++ {
		r.commits.Store(0)
		time.Sleep(3 * time.Second)
		after = float64(r.commits.Load()) / 3
	}
	r.Logf("  obeyed %+v: from %.0f to %.0f commits a second", step, before, after)
	if after < wanted {
		r.Errorf("  WRONG advice for %v: %s", truth.faults, s.Findings[at].Do[step.Do])
	}
}

func (r *staging) take(step model.Step, n *cluster.Node) {
	run := func(statement string) error {
		ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
		defer cancel()
		return n.Exec(ctx, statement)
	}
	var err error
	switch step.Effect {
	case model.EffectKill:
		if step.Thread != 0 {
			err = run(fmt.Sprint("KILL ", step.Thread))
		} else if os.Remove(r.hook+"."+n.Name) != nil {
			err = run("KILL QUERY USER shop")
		}
	case model.EffectDesync:
		err = run("SET GLOBAL wsrep_desync = ON")
		r.undos = slices.Insert(r.undos, 0, func() error { return run("SET GLOBAL wsrep_desync = OFF") })
	case model.EffectRelax:
		err = run("SET GLOBAL innodb_flush_log_at_trx_commit = 0, sync_binlog = 0")
		r.undo(func() error { return run("SET GLOBAL innodb_flush_log_at_trx_commit = 1, sync_binlog = 1") })
	case model.EffectRemove:
		err = r.volumes[n.Name+"binlog"].Empty()
	case model.EffectPowerOff: // to its peers
		err = n.DropPackets(r.Context(), 100)
		r.undo(func() error { return n.RestorePackets(context.Background()) })
	case model.EffectStop, model.EffectRestart:
		err = syscall.Kill(n.PID(), syscall.SIGTERM)
		r.undos = slices.Insert(r.undos, 0, func() error { n.Crash(); return n.Start(context.Background()) })
	default:
		r.Errorf("  WRONG: no fault here needs %s", step.Effect)
	}
	if err != nil {
		r.Log(err)
	}
}
