package host

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// ReadEvidence is ReadHistory with what else may explain a failed start or transfer. absent says that the node is down
// or joining; of the others, only the disk is read beside the log. The evidence is nil only if the host cannot be reached.
func ReadEvidence(
	ctx context.Context, w transport.Transport, name string, facts Facts, absent bool,
) (*History, *errorlog.Host, error) {
	w = w.Visiting()
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	// The log has a reader of its own, which goes on after a refusal.
	logs := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	h := &errorlog.Host{Log: "the container's log"}
	var history *History
	var err error
	var reading safe.Group
	reading.Go(func() {
		history, err = logs.readLog(func(kind, source string) (*History, error) {
			h.Log = source
			if kind == "journal" {
				h.Log = "journal of " + source
			}
			return logs.history(kind, source)
		})
	})
	reading.Go(func() {
		if held, gap := r.Hold(); gap == "" {
			h.Hold = held
		}
	})
	dir := known(DataDir{Path: cleanPath(facts.DataDir)})
	if dir.Value.Path == "" {
		dir = r.dataDir(r.options())
	}
	disk, server := r.disk(dir), Part[Server]{}
	if absent {
		server, _ = r.Processes(dir)
	}
	if dir.Known() && TakesNotes(w) {
		names, _ := r.ListDir(dir.Value.Path)
		h.Notes = r.notes(dir.Value.Path, names)
	}
	reading.Wait()
	if err != nil && r.fatalErr() != nil && !server.Known() {
		return nil, nil, err
	}
	h.Total, h.Free = disk.Value.Size, disk.Value.Free
	zone := time.UTC
	if err == nil {
		zone = history.Zone
		h.Tally = errorlog.Count(cmp.Or(history.Counts, history.Text), zone, history.Counts != "")
		h.AddLog(history.Text, zone)
	} else {
		h.Unread = append(h.Unread, "the error log: "+err.Error())
	}
	switch {
	case absent:
		r.examine(h, server, dir, zone)
		r.explainEnd(h, zone)
	case h.FailedAsDonor():
		r.backupLogs(h, dir, zone)
	}
	if h.BackFromKill(time.Now().Add(-model.TroubleSpan)) {
		r.explainEarlierEnd(h, zone)
	}
	r.readPresent(h, dir, disk)
	return history, h, err
}

// examine adds what the error log of an absent node leaves open.
func (r *Reader) examine(h *errorlog.Host, server Part[Server], dir Part[DataDir], zone *time.Location) {
	if server.Known() {
		h.Running, h.Gone = server.Value.Running, !server.Value.Running
	} else {
		h.Unread = append(h.Unread, "its processes: "+server.Unknown)
	}
	if unit := r.journalUnit(); unit != "" && !r.transport.InContainer() {
		text, err := r.run("journalctl", "--no-pager", "-o", "short-iso", "-n", strconv.Itoa(logLines), "-u", unit)
		noteUnread(h, "the journal", err)
		h.AddJournal("journal of "+unit, text, zone)
		if h.Gone {
			r.addUnitState(h)
		}
	}
	run := h.LastRun()
	if run == nil || !run.Joined && run.Donor != "" {
		r.backupLogs(h, dir, zone)
	}
}

// explainEnd asks the kernel about a server that has ended without a word.
func (r *Reader) explainEnd(h *errorlog.Host, zone *time.Location) {
	if run := h.LastRun(); h.Gone && (run == nil || run.End == errorlog.Unended || run.End == errorlog.EndCrashed) {
		r.kernelKills().addTo(h, zone)
	}
}

// serverRun names one start of the server on a host.
type serverRun struct {
	host  string
	start int64
}

// explainEarlierEnd asks the kernel about the run before that of a running server. The answer no longer changes, so
// readings that share their answers ask once.
func (r *Reader) explainEarlierEnd(h *errorlog.Host, zone *time.Location) {
	answers, run := cmp.Or(access.AnswersOf(r.ctx), new(sync.Map)), serverRun{r.host, h.LastRun().Start.At.Unix()}
	stored, _ := answers.Load(run)
	kills, wasRead := stored.(kernelKills)
	if !wasRead {
		kills = r.kernelKills()
	}
	if kills.err == nil || transport.KindOf(kills.err) == transport.Denied {
		answers.Store(run, kills)
	}
	kills.addTo(h, zone)
}

// noteUnread records a refusal. A program that the host lacks has no log either.
func noteUnread(h *errorlog.Host, what string, err error) {
	if transport.KindOf(err) == transport.Denied {
		h.Unread = append(h.Unread, what+": "+err.Error())
	}
}

// kernelKills are the kernel's lines about processes that it has killed, or why they cannot be read.
type kernelKills struct {
	text string
	err  error
}

func (k kernelKills) addTo(h *errorlog.Host, zone *time.Location) {
	noteUnread(h, "the kernel's log", k.err)
	h.AddKernelLog("the kernel's log", k.text, zone)
}

func (r *Reader) kernelKills() kernelKills {
	text, err := r.run("journalctl", "--no-pager", "-o", "short-iso", "-n", "2000", "-k")
	if transport.KindOf(err) != transport.Denied && !strings.Contains(text, " kernel: ") {
		text, err = r.run("dmesg", "--time-format", "iso", "--level", "err")
	}
	isOther := func(line string) bool { return !strings.Contains(line, errorlog.KernelKill) }
	return kernelKills{strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(text)), isOther), ""), err}
}

// backupLogNames are in the data directory. PXC copies the logs of a joiner into its error log.
var backupLogNames = []string{"mariabackup.backup.log", "mariabackup.prepare.log", "mariabackup.move.log", "innobackup.backup.log"}

// backupLogs reads those that exist, with one command that sudoers can name.
func (r *Reader) backupLogs(h *errorlog.Host, dir Part[DataDir], zone *time.Location) {
	if !dir.Known() || r.fatalErr() != nil {
		return
	}
	argv := []string{"tail", "-n", strconv.Itoa(logLines)}
	for _, name := range backupLogNames {
		argv = append(argv, path.Join(dir.Value.Path, name))
	}
	out, err := r.transport.Run(r.ctx, r.host, transport.ReadingAs(r.facts.Account(), argv...))
	noteUnread(h, "the backup tool's logs", err)
	if out == nil {
		return
	}
	for part := range strings.SplitSeq("\n"+string(out.Stdout), "\n==> ") {
		if file, text, ok := strings.Cut(part, " <==\n"); ok && slices.Contains(argv, file) {
			h.AddBackupLog(file, text, zone)
		}
	}
}
