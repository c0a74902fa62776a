package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/logs/slowlog"
	"github.com/galeratop/galeratop/internal/logs/timeline"
	"github.com/galeratop/galeratop/internal/ranking"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/record"
)

func (a *app) rankFiles(ctx context.Context, paths []string, o *topOptions) (*ranking.Ranking, error) {
	sources, err := timeline.Files(paths, a.in)
	if err != nil {
		return nil, usage("%w", err)
	}
	rereadable := !slices.ContainsFunc(sources, func(s timeline.Source) bool {
		info, err := os.Stat(s.Name)
		return err != nil || !info.Mode().IsRegular()
	})
	if len(sources) == 1 && rereadable {
		if r, err := record.Open(sources[0].Name); err == nil {
			defer r.Close()
			return rankRecording(ctx, r, o)
		} else if strings.HasSuffix(sources[0].Name, ".gtr") {
			return nil, usage("%w", err)
		}
	}
	l := slowLogs{options: o, progress: a.newProgress()}
	defer l.progress.clear()
	end := time.Now()
	needsEnd := o.since.Relative() || o.until.Relative() || o.compare.Relative()
	if rereadable && needsEnd {
		for _, s := range sources {
			_ = l.scan(ctx, s, func(*slowlog.Entry) {}) // the second pass reports errors
		}
		end = cmp.Or(l.covered.To, end)
	}
	if l.period, l.turn, err = o.times(end); err != nil {
		return nil, err
	}
	for _, s := range sources {
		l.read(ctx, s)
	}
	return l.result(ctx)
}

func (a *app) rankLogsOnHosts(ctx context.Context, t *config.Target, o *topOptions) (*ranking.Ranking, error) {
	hosts, s, err := membersWithHosts(ctx, t, "slow logs")
	if err != nil {
		return nil, err
	}
	l := slowLogs{options: o, progress: a.newProgress()}
	defer l.progress.clear()
	if l.period, l.turn, err = o.times(time.Now()); err != nil {
		return nil, err
	}
	var off []string
	for _, n := range s.Nodes {
		file, on, err := slowLogOf(ctx, t, n)
		if err == nil && !on {
			off = append(off, n.Name)
		}
		if err == nil {
			err = l.readHost(ctx, n.Name, filesOf(hosts, n), file)
		}
		if neverOn := !on && errors.Is(err, fs.ErrNotExist); err != nil && !neverOn {
			l.problems = append(l.problems, "The slow log of "+n.Name+" was not read: "+err.Error()+".")
		}
	}
	if off != nil {
		l.problems = append(l.problems, "The slow log is off on "+phrase.And(off)+
			". To switch it on: SET GLOBAL slow_query_log = ON, long_query_time = 1")
	}
	return l.result(ctx)
}

// slowLogs adds up slow logs.
type slowLogs struct {
	options         *topOptions
	progress        *progress
	period, covered ranking.Period
	turn            time.Time
	before, after   ranking.Entries
	readAny         bool
	problems        []string
}

// slowLogOf asks a server for the path of its slow log, and whether that is written.
func slowLogOf(ctx context.Context, t *config.Target, n *model.Node) (file string, on bool, err error) {
	if !n.Up() {
		return "", false, errors.New("its server does not answer, so copy the file and name it")
	}
	const sql = "SELECT @@GLOBAL.slow_query_log_file, @@GLOBAL.slow_query_log, @@log_output, @@datadir"
	output := ""
	read := func(ctx context.Context, s *ask.Session) error {
		return s.Each(ctx, sql, 4, func(r ask.Row) {
			file, on, output = r.Text(0, 0), r.Num(1).V == 1, r.Text(2, 64)
			if !path.IsAbs(file) {
				file = path.Join(r.Text(3, 0), file)
			}
		})
	}
	err = inspect.NewInspector(t.Driver).Session(ctx, n.Address, &n.Sample.Server, read)
	if err == nil && !strings.Contains(output, "FILE") {
		err = errors.New("log_output is " + output + ", not FILE")
	}
	return file, on, err
}

// readHost reads a node's log, and the rotated ones as far back as needed.
func (l *slowLogs) readHost(ctx context.Context, node string, files *host.Files, file string) error {
	paths, err := files.List(ctx, file)
	if err == nil && paths == nil {
		return fmt.Errorf("%s: %w", file, fs.ErrNotExist)
	}
	for _, name := range paths {
		open := func() (io.ReadCloser, error) { return files.Open(ctx, name), nil }
		if l.read(ctx, timeline.Source{Name: node + ":" + name, Node: node, Open: open}) {
			break
		}
	}
	return err
}

// read counts a log, and reports whether it begins before the period.
func (l *slowLogs) read(ctx context.Context, s timeline.Source) (reachesBack bool) {
	node, entries := model.Printable(cmp.Or(s.Node, s.Name), 200), 0
	err := l.scan(ctx, s, func(e *slowlog.Entry) {
		end := e.Start.Add(e.Took)
		reachesBack = reachesBack || (entries == 0 && end.Before(l.period.From))
		entries++
		switch {
		case !l.period.Overlaps(e.Start, end):
		case e.Start.Before(l.turn):
			l.before.Add(node, e)
		default:
			l.after.Add(node, e)
		}
	})
	l.readAny = l.readAny || err == nil || entries > 0
	if err != nil && entries > 0 {
		err = fmt.Errorf("only its first %d entries could be read: %w", entries, err)
	}
	if err != nil {
		l.problems = append(l.problems, model.Printable(s.Name+": "+err.Error()+".", 500))
	}
	return reachesBack
}

func (l *slowLogs) scan(ctx context.Context, s timeline.Source, each func(*slowlog.Entry)) error {
	file, err := s.Open()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	return slowlog.Read(l.progress.reading(ctx, s.Name, file), l.options.zone.Location, func(e *slowlog.Entry) {
		l.covered.Include(e.Start, e.Start.Add(e.Took))
		each(e)
	})
}

func (l *slowLogs) result(ctx context.Context) (*ranking.Ranking, error) {
	switch {
	case ctx.Err() != nil:
		return nil, errors.New("interrupted")
	case !l.readAny:
		return nil, usage("%s", strings.Join(l.problems, " "))
	}
	r, err := l.options.result(l.before.Ranking(), l.after.Ranking(), l.covered)
	if err == nil {
		r.Notes = append(r.Notes, l.problems...)
	}
	return r, err
}
