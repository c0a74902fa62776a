package doctor

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/source/backups"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

const withoutHost = "starting, stopping and recovering servers, rolling restarts, error logs, the position of a stopped node, " +
	"the host's CPU, memory, disk space and limits, file owners, whether the next start or SST would work"

// host inspects a node's host as the console does, and notes what is refused.
func (d *Doctor) host(ctx context.Context, n *model.Node) []Check {
	checks, _ := d.hostAndSudo(ctx, n)
	return checks
}

// hostAndSudo also returns the host's sudo, or nil if it needs no rules.
func (d *Doctor) hostAndSudo(ctx context.Context, n *model.Node) ([]Check, *sudo) {
	reach := Check{ID: "host", Status: Optional, Text: "host access", Without: []string{withoutHost}}
	if !d.Hosts.Known() {
		reach.Fix.Advice = access.UseSSH
		return []Check{reach}, nil
	}
	var mutex sync.Mutex
	var denied []transport.Command
	hosts := d.Hosts
	hosts.Transport.OnDenied = func(c transport.Command) {
		mutex.Lock()
		defer mutex.Unlock()
		if c.Argv[0] != "sh" { // a shell is only tried, and must never be granted
			denied = append(denied, c)
		}
	}
	name, facts := hosts.Of(n)
	reading := hosts.Inspect(ctx, n, time.Now)
	facts.Flavour = reading.Flavour
	if reading.Err == nil {
		_, _ = hosts.Log(ctx, n)                              // only for its refusals
		_ = host.TryFollow(ctx, hosts.Transport, name, facts) // likewise
		hosts.Capacity(ctx, n)
		if d.BackupDir != "" {
			_, _ = backups.Directory(ctx, &hosts, n, d.BackupDir) // likewise
		}
		if d.BackupStamp != "" {
			_, _ = backups.Stamp(ctx, &hosts, n, d.BackupStamp) // likewise
		}
	}
	unread := unreadParts(reading.State)
	switch {
	case reading.Err != nil:
		reach.Status, reach.Text = Missing, "host access: "+model.Printable(reading.Err.Error(), 500)
	case len(unread) > 0:
		reach.Status, reach.Text, reach.Without = Missing, "parts of the host", unread
	default:
		reach = Check{ID: reach.ID, Status: OK, Text: "host access"}
	}
	if reading.Err != nil && len(denied) == 0 {
		return []Check{reach}, nil
	}
	checks := append([]Check{reach}, d.hostResources(ctx, n)...)
	s, usesSudo := sudoOf(d.Hosts.Transport, name)
	if !usesSudo || isRoot(ctx, d.Hosts.Transport, name) {
		return checks, nil
	}
	toRead := Check{ID: "sudoers-read", Status: Missing, Text: "sudoers, to read", Without: []string{"what these commands read"}}
	s.fitRules(ctx, facts, reading)
	return slices.Concat(checks, []Check{s.close(ctx, toRead, denied)}, s.mayAct(ctx, reading, facts)), s
}

func unreadParts(s *host.State) (unread []string) {
	for _, part := range [][2]string{
		{"the option files", s.Options.Unknown},
		{"the data directory", s.DataDir.Unknown},
		{"whether the server runs", s.Server.Unknown},
		{"grastate.dat", s.Grastate.Unknown},
		{"free disk space", s.Disk.Unknown},
		{"the error log", s.Log.Unknown},
		{"the files that a recovery changes", s.Data.Unknown},
		{"the unit", s.Unit.Unknown},
	} {
		if part[1] != "" {
			unread = append(unread, part[0]+": "+model.Printable(part[1], 300))
		}
	}
	return unread
}

// mayAct asks sudo about the commands that start and stop the server, and about those of a recovery.
func (s *sudo) mayAct(ctx context.Context, r *inventory.Reading, facts host.Facts) []Check {
	act := Check{
		ID: "sudoers-act", Status: Optional, Text: "sudoers, to act",
		Without: []string{"starting and stopping the server"},
	}
	if r.ServiceErr != nil {
		act.Text += ": " + model.Printable(r.ServiceErr.Error(), 300)
		return []Check{act}
	}
	var commands []transport.Command
	for _, operation := range append(slices.Clone(operations.Operations), operations.Kill) {
		steps, _ := r.Service.Steps(operation) // an operation without a command needs no rule
		for _, step := range steps {
			if !step.Local {
				commands = append(commands, step.Command)
			}
		}
	}
	if !r.State.Data.Known() { // which is a gap of its own
		return []Check{s.allows(ctx, act, commands)}
	}
	repair := Check{
		ID: "sudoers-recover", Status: Optional, Text: "sudoers, to recover",
		Without: []string{"recovery from a crash or a split brain, or parts of it"},
	}
	return []Check{s.allows(ctx, act, commands), s.allows(ctx, repair, r.Service.RecoveryCommands(r.State, facts))}
}

func (s *sudo) allows(ctx context.Context, gap Check, commands []transport.Command) Check {
	denied, err := s.refused(ctx, commands)
	if err != nil {
		return unknown(gap.ID, gap.Text, err)
	}
	return s.close(ctx, gap, denied)
}
