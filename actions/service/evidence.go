package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// evidenceTime bounds the reading of the evidence. Writing it gets a second more.
const evidenceTime = 3 * time.Second

// mayHang reports whether a server has a process that does not answer, or that applies too little. One that is starting
// has a reason for both.
func (c *hostCase) mayHang() bool {
	server := &c.state().Server.Value
	return server.Running && !server.Starting && !server.Loops && (!c.node.Up() || judge.LagOf(c.node) >= judge.Lagging)
}

// describeEvidence is for a row whose task keeps the evidence.
func describeEvidence(c *hostCase, p *actions.Plan) {
	if c.mayHang() {
		p.AddEffect("First, the process list, InnoDB status, thread states and log are saved here, if available within 3 s.")
	}
}

// keepingEvidence returns a task that first saves the evidence of a hang. Nothing that goes wrong there stops it.
func keepingEvidence(run func(context.Context, *hostWork) error) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		if w.mayHang() {
			note := w.saveEvidence(ctx)
			w.report(note)
			w.subject.mutex.Lock()
			w.subject.evidence = note
			w.subject.mutex.Unlock()
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		return run(ctx, w)
	}
}

func (h *hostSubject) evidenceNote() string {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.evidence
}

func (w *hostWork) saveEvidence(ctx context.Context) (note string) {
	record := w.readEvidence(ctx)
	var path string
	var err error
	var writing statefile.Errand
	switch {
	case !writing.Do(time.Second, func() {
		path, err = errorlog.SaveEvidence(errorlog.EvidenceDir(w.run.Runner.Options.Audit.Path), record)
	}):
		return "The evidence was not saved in time."
	case err != nil:
		return humanize.Join("The evidence was not saved.", err.Error())
	}
	return "The evidence is in " + path + "."
}

// readEvidence reads all parts at once, and returns those that have come in time.
func (w *hostWork) readEvidence(ctx context.Context) *errorlog.Evidence {
	ctx, cancel := context.WithTimeout(ctx, evidenceTime)
	defer cancel()
	r := &errorlog.Evidence{Cluster: w.run.Plan.Cluster, Node: w.node.Name, At: w.run.Runner.Options.Clock()}
	if s := w.node.Sample; s != nil {
		r.ProcessesAt, r.Processes = s.At, s.Processes.Rows[:min(len(s.Processes.Rows), errorlog.MostProcesses)]
	}
	type reader func(context.Context) (keep func(*errorlog.Evidence), err error)
	var all safe.Group
	var mutex sync.Mutex
	for what, read := range map[string]reader{
		"process list": w.readProcesses, "InnoDB status": w.readInnoDB, "thread states": w.readThreads, "log": w.readLog,
	} {
		all.Go(func() {
			keep, err := within(ctx, read)
			mutex.Lock()
			defer mutex.Unlock()
			if err != nil {
				r.Missing = append(r.Missing, what+": "+model.Printable(err.Error(), outputChars))
				return
			}
			keep(r)
		})
	}
	all.Wait()
	return r
}

// within gives up when ctx ends, without waiting for a command to be killed.
func within[T any](ctx context.Context, read func(context.Context) (T, error)) (none T, _ error) {
	var value T
	done := make(chan error, 1)
	safe.Go(func() {
		var err error
		value, err = read(ctx)
		done <- err
	})
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		return none, fmt.Errorf("no answer within %s", evidenceTime)
	}
}

// dial opens a connection of its own, since either statement may hang.
func (w *hostWork) dial(ctx context.Context) (*db.Session, error) {
	last := cmp.Or(w.node.Sample, &model.Sample{}).Server
	s, err := db.Dial(ctx, w.run.Runner.Options.Driver, w.node.Address, last.SparePort)
	if err == nil && last.UUID != "" && s.Server.UUID != last.UUID {
		s.Close()
		return nil, errors.New("another server answers at its address")
	}
	return s, err
}

func (w *hostWork) readProcesses(ctx context.Context) (func(*errorlog.Evidence), error) {
	s, err := w.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	sample := model.Sample{Server: s.Server}
	err = s.AskAll(ctx, db.Processes, &sample, errorlog.MostProcesses)
	return func(r *errorlog.Evidence) { r.ProcessesAt, r.Processes = r.At, sample.Processes.Rows }, err
}

func (w *hostWork) readInnoDB(ctx context.Context) (func(*errorlog.Evidence), error) {
	s, err := w.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	var lines []string
	err = s.Rows(ctx, "SHOW ENGINE INNODB STATUS", 1, func(row db.Row) { lines = errorlog.EvidenceLines(strings.Clone(row.Raw(len(row) - 1))) })
	return func(r *errorlog.Evidence) { r.InnoDB = lines }, err
}

func (w *hostWork) readThreads(ctx context.Context) (func(*errorlog.Evidence), error) {
	text, err := host.ReadThreads(ctx, w.hosts.Transport, w.host, w.state().Server.Value.PID)
	return func(r *errorlog.Evidence) { r.Threads = errorlog.EvidenceLines(text) }, err
}

func (w *hostWork) readLog(ctx context.Context) (func(*errorlog.Evidence), error) {
	log, err := w.hosts.LogTail(ctx, w.node)
	if err != nil {
		return nil, err
	}
	return func(r *errorlog.Evidence) { r.Log = errorlog.EvidenceLogLines(log.Text, log.Zone) }, nil
}
