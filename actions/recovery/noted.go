package recovery

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/playbook"
)

// Beside a manager no position may be recovered, since that runs a server on the data. But the manager has done so itself.

// withRecord returns the reading of a crashed server with the position that its manager has noted, as if it were recovered.
// r may be nil.
func withRecord(r *inventory.Reading, m *model.Manager) *inventory.Reading {
	if r == nil || r.State == nil || r.Recovered != nil || m == nil || m.Record == nil || m.Record.Seqno.Or(-1) < 0 {
		return r
	}
	onDisk := r.Position()
	at := history.Position{UUID: cmp.Or(m.Record.History, onDisk.UUID), Seqno: m.Record.Seqno.V}
	if onDisk.Exact() || !at.HasHistory() {
		return r
	}
	with := *r
	with.Recovered = &at
	return &with
}

// noted returns the position of a pod whose files cannot be read, as its operator or its output has it.
func (n *node) noted() (at history.Position, ok bool) {
	if n.state != unread && n.state != unreadable || !playbook.OwnsFiles(n.Manager) {
		return at, false
	}
	if r := n.Manager.Record; r != nil && r.History != "" && r.Seqno.Or(-1) >= 0 {
		return history.Position{UUID: r.History, Seqno: r.Seqno.V}, true
	}
	if n.reading != nil && n.reading.Recovered != nil {
		return *n.reading.Recovered, true
	}
	return at, false
}

// readOutputs adds to fresh readings what the containers of managed servers that do not answer have printed.
func (a *Assistant) readOutputs(ctx context.Context, nodes []*model.Node, fresh []*inventory.Reading) {
	var all safe.Group
	for i, n := range nodes {
		if n.Up() || !playbook.OwnsFiles(fresh[i].Manager) || !a.Hosts.Transport.InContainer() {
			continue
		}
		all.Go(func() {
			name, _ := a.Hosts.Of(n)
			if output := host.ReadOutput(ctx, a.Hosts.Transport, name); output != nil {
				noteOutput(fresh[i], output)
			}
		})
	}
	all.Wait()
}

func noteOutput(r *inventory.Reading, output *host.History) {
	if r.Manager.Kind == model.ManagerPerconaOperator {
		m := *r.Manager
		m.Record, r.Manager = waitingRecord(output.Text), &m
		return
	}
	at := history.Untouched(errorlog.Facts(errorlog.Parse(output.Text, output.Zone)))
	if at.Known() && !r.Position().Exact() {
		r.Recovered = &at
	}
}

// waitingLines is how many of the last lines Percona's operator searches for the one that says that a pod waits.
const waitingLines = 8

// waitingRecord returns the position of a pod of Percona's operator that waits after a full crash, and else nil. The line for
// the operator has only the seqno; the history is in an earlier one of the same start.
func waitingRecord(output string) *model.ManagerRecord {
	lines := strings.Split(strings.TrimRight(output, "\n"), "\n")
	var r *model.ManagerRecord
	var seqno string
	for i, line := range slices.Backward(lines) {
		_, rest, waits := strings.Cut(line, "#LAST_LINE:")
		if fields := strings.Split(rest, ":"); r == nil && waits && len(fields) == 3 && len(lines)-i <= waitingLines {
			seqno = fields[1]
			r = &model.ManagerRecord{Seqno: model.ParseNum(seqno)}
		}
		if r == nil || !strings.Contains(line, "Recovered position") && !strings.Contains(line, "wsrep_start_position") {
			continue
		}
		if before, _, found := strings.Cut(line+" ", ":"+seqno+" "); found && len(before) >= uuidLength {
			if uuid := before[len(before)-uuidLength:]; strings.Trim(uuid, "0123456789abcdef-") == "" {
				r.History = uuid
			}
			break
		}
	}
	return r
}

const uuidLength = 36
