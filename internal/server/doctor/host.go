package doctor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/internal/around/backup/source"
	"github.com/galeratop/galeratop/internal/server/access"
	"github.com/galeratop/galeratop/model"
)

const withoutHost = "starting, stopping and recovering servers, rolling restarts, error logs, the position of a stopped node, " +
	"the host's CPU, memory and disk"

// host inspects a node's host as the console does, and notes what is refused.
func (d *Doctor) host(ctx context.Context, n *model.Node) []Check {
	reach := Check{ID: "host", Status: Optional, Text: "host access", Without: []string{withoutHost}}
	if !d.Hosts.Known() {
		reach.Fix.Advice = access.UseSSH
		return []Check{reach}
	}
	var mutex sync.Mutex
	var denied []host.Command
	hosts := d.Hosts
	hosts.Transport.OnDenied = func(c host.Command) {
		mutex.Lock()
		defer mutex.Unlock()
		if c.Argv[0] != "sh" { // a shell is only tried, and must never be granted
			denied = append(denied, c)
		}
	}
	name, _ := hosts.Of(n)
	reading := hosts.Inspect(ctx, n, time.Now)
	if reading.Err == nil {
		_, _ = hosts.Log(ctx, n) // only for its refusals: the reading tells whether the log is readable
		_, facts := hosts.Of(n)
		facts.Flavour = reading.Flavour
		_ = host.TryFollow(ctx, hosts.Transport, name, facts) // likewise
		hosts.Capacity(ctx, n)
		if d.BackupDir != "" {
			_, _ = source.Directory(ctx, &hosts, n, d.BackupDir) // likewise
		}
		if d.BackupStamp != "" {
			_, _ = source.Stamp(ctx, &hosts, n, d.BackupStamp) // likewise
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
		return []Check{reach}
	}
	checks := append([]Check{reach}, d.hostResources(ctx, n)...)
	s, usesSudo := sudoOf(d.Hosts.Transport, name)
	if !usesSudo || isRoot(ctx, d.Hosts.Transport, name) {
		return checks
	}
	toRead := Check{ID: "sudoers-read", Status: Missing, Text: "sudoers, to read", Without: []string{"what these commands read"}}
	return append(checks, s.close(ctx, toRead, denied), s.mayAct(ctx, reading.Service, reading.ServiceErr))
}

func unreadParts(s *host.State) (unread []string) {
	for _, part := range [][2]string{
		{"the option files", s.Options.Unknown},
		{"the data directory", s.DataDir.Unknown},
		{"whether the server runs", s.Server.Unknown},
		{"grastate.dat", s.Grastate.Unknown},
		{"free disk space", s.Disk.Unknown},
		{"the error log", s.Log.Unknown},
	} {
		if part[1] != "" {
			unread = append(unread, part[0]+": "+model.Printable(part[1], 300))
		}
	}
	return unread
}

// mayAct asks sudo about the commands that start and stop the server, without running them.
func (s *sudo) mayAct(ctx context.Context, service *host.Service, detection error) Check {
	gap := Check{ID: "sudoers-act", Status: Optional, Text: "sudoers, to act", Without: []string{"starting and stopping the server"}}
	if detection != nil {
		gap.Text += ": " + model.Printable(detection.Error(), 300)
		return gap
	}
	var denied []host.Command
	for _, operation := range append(slices.Clone(host.Operations), host.Kill) {
		steps, _ := service.Steps(operation) // an operation without a command needs no rule
		for _, step := range steps {
			if step.Local {
				continue
			}
			_, err := s.run(ctx, slices.Concat([]string{"sudo", "-n", "-l", "--"}, step.Argv)...)
			e, ok := errors.AsType[*host.Error](err)
			if ok && (e.Kind == host.Failed || e.Kind == host.Denied || e.Kind == host.Missing) {
				denied = append(denied, step.Command)
			} else if err != nil {
				return unknown(gap.ID, gap.Text, err)
			}
		}
	}
	return s.close(ctx, gap, denied)
}
