package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/slowlog"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/top"
	"github.com/galeratop/galeratop/ui/config"
)

// collectRarely lets a small heap grow further between two collections, which otherwise take half of the time of
// reading a file. The soft limit keeps a large heap from being multiplied too.
func collectRarely() (restore func()) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	percent := debug.SetGCPercent(400)
	debug.SetMemoryLimit(96 << 20)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(math.MaxInt64)
	}
}

func rankFiles(ctx context.Context, std *streams, paths []string, o *topOptions) (*top.Ranking, error) {
	defer collectRarely()()
	sources, err := timeline.Files(paths, std.in)
	if err != nil {
		return nil, usage("%w", err)
	}
	rereadable := !slices.ContainsFunc(sources, func(s timeline.Source) bool {
		info, err := os.Stat(s.Name)
		return err != nil || !info.Mode().IsRegular()
	})
	if len(sources) == 1 && rereadable && !beginsAsSlowLog(sources[0].Name) {
		if r, err := record.Open(sources[0].Name); err == nil {
			defer r.Close()
			return rankRecording(ctx, sources[0].Name, r, o)
		} else if strings.HasSuffix(sources[0].Name, ".gtr") {
			return nil, usage("%w", err)
		}
	}
	l := slowLogs{options: o, progress: std.newProgress()}
	defer l.progress.clear()
	end := time.Now()
	needsEnd := o.since.Relative() || o.until.Relative() || o.compare.Relative()
	if rereadable && needsEnd {
		cover := func(e *slowlog.Entry) { l.covered.Include(e.Start, e.Start.Add(e.Took)) }
		for _, s := range sources {
			_ = l.scan(ctx, s, cover) // the second pass reports errors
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

// beginsAsSlowLog saves the search for a recording, which reads all of a file that has none.
func beginsAsSlowLog(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }() // it was only read
	start, _ := io.ReadAll(io.LimitReader(file, 4<<10))
	return bytes.Contains(start, []byte("\n# Query_time: "))
}

// rankLogsOnHosts begins its complaint, if the logs are off, with why the history was not used.
func rankLogsOnHosts(
	ctx context.Context, std *streams, sessions sessionBuilder, f *config.Flags, t *config.Target, o *topOptions,
	noHistory string,
) (*top.Ranking, error) {
	s, err := sessions.findMembers(ctx, t)
	if err != nil {
		return nil, err
	}
	l, hosts, now := slowLogs{options: o, progress: std.newProgress()}, HostsOf(t), time.Now()
	defer l.progress.clear()
	if l.period, l.turn, err = o.times(now); err != nil {
		return nil, err
	}
	var off []string
	for _, n := range s.Nodes {
		if l.server, err = slowLogOf(ctx, t, n); err == nil {
			if !l.server.on {
				off = append(off, n.Name)
			}
			err = l.readNode(ctx, t, &hosts, n)
		}
		if neverOn := !l.server.on && errors.Is(err, fs.ErrNotExist); err != nil && !neverOn {
			l.problems = append(l.problems, "The slow log of "+n.Name+" is missing or incomplete: "+err.Error()+".")
		}
	}
	if off != nil && noHistory != "" {
		l.problems = slices.Insert(l.problems, 0, noHistory)
	}
	if off != nil {
		l.problems = append(l.problems, "The slow log is off on "+humanize.And(off)+". With the same connection flags, `"+
			writesCommand(f, hosts.Known(), l.period)+"` shows what was written.",
			"To switch the log on: SET GLOBAL slow_query_log = ON, long_query_time = 1")
	} else if l.problems == nil && !l.covered.From.IsZero() {
		l.covered.Include(now, now) // it would have logged until now
	}
	return l.result(ctx)
}

// writesCommand lists the writes of a period from the gcache, which needs host access.
func writesCommand(f *config.Flags, hostAccess bool, p top.Period) string {
	words := []string{"galeratop writes"}
	if !p.From.IsZero() {
		words = append(words, "--since", p.From.Format(time.RFC3339))
	}
	if !p.To.IsZero() {
		words = append(words, "--until", p.To.Format(time.RFC3339))
	}
	if f.SSH || !hostAccess {
		words = append(words, "--ssh")
	}
	return strings.Join(append(words, f.Args...), " ")
}

// slowLogs adds up slow logs.
type slowLogs struct {
	options         *topOptions
	progress        *progress
	server          slowLogSettings // of the node that is being read; zero for files
	period, covered top.Period
	turn            time.Time
	before, after   top.Entries
	readAny         bool
	problems        []string
}

type slowLogSettings struct {
	on, inFile, inTable bool
	file, version       string
	rateLimit           int64 // MariaDB does not write it into the log
}

// slowLogOf asks a server whether, where and how it writes its slow log.
func slowLogOf(ctx context.Context, t *config.Target, n *model.Node) (slowLogSettings, error) {
	if !n.Up() {
		return slowLogSettings{}, errors.New("its server does not answer, so copy the file and name it")
	}
	var v map[string]string
	read := func(ctx context.Context, s *db.Session) (err error) {
		v, err = s.Globals(ctx, "slow_query_log", "slow_query_log_file", "log_output", "datadir", "log_slow_rate_limit")
		return err
	}
	err := inspect.NewInspector(t.Driver).Session(ctx, n.Address, &n.Sample.Server, read)
	log := slowLogSettings{
		inFile: strings.Contains(v["log_output"], "FILE"), inTable: strings.Contains(v["log_output"], "TABLE"),
		on: v["slow_query_log"] == "ON", file: v["slow_query_log_file"], version: n.Sample.Server.Version,
		rateLimit: model.ParseNum(v["log_slow_rate_limit"]).V,
	}
	if !path.IsAbs(log.file) {
		log.file = path.Join(v["datadir"], log.file)
	}
	if err == nil && strings.Contains(v["log_output"], "NONE") {
		err = errors.New("log_output is NONE")
	}
	return log, err
}

func (l *slowLogs) readNode(ctx context.Context, t *config.Target, hosts *inventory.Hosts, n *model.Node) error {
	switch {
	case l.server.inFile && hosts.Known():
		return l.readHost(ctx, n.Name, filesOf(hosts, n), l.server.file)
	case l.server.inTable:
		return l.readTable(ctx, t, n)
	case l.server.on:
		return errors.New("it is a file on its host, so add --ssh, or name a copy")
	}
	return nil
}

// readTable reads mysql.slow_log. That has no index, so the time, the rows and their length are all limited.
func (l *slowLogs) readTable(ctx context.Context, t *config.Target, n *model.Node) error {
	const timeLimit, rowLimit, textLimit = 3 * time.Second, 100_000, 16 << 10
	server, changed, rows := &n.Sample.Server, "rows_affected", 0
	stampsEnd := slowlog.StampsEnd(server.Version)
	if server.Flavour != model.FlavourMariaDB {
		changed, stampsEnd = "0", true
	}
	start, end := "start_time", "ADDTIME(start_time, query_time)"
	if stampsEnd {
		start, end = "SUBTIME(start_time, query_time)", "start_time"
	}
	period := top.Period{From: time.Unix(0, 0), To: time.Unix(math.MaxInt32, 0)}.Within(l.period) // of a TIMESTAMP
	sql := fmt.Sprintf("SELECT UNIX_TIMESTAMP(%s), query_time, rows_examined, rows_sent, %s, db, LEFT(sql_text, %d) "+
		"FROM mysql.slow_log WHERE %s >= FROM_UNIXTIME(%d) AND %[1]s <= FROM_UNIXTIME(%[6]d) LIMIT %d",
		start, changed, textLimit, end, period.From.Unix(), period.To.Unix(), rowLimit)
	count := func(r db.Row) {
		rows++
		l.count(n.Name, &slowlog.Entry{
			Start: time.Unix(0, 0).Add(r.Duration(0, time.Second)), Took: slowlog.QueryTime(r.Raw(1)),
			Examined: r.Num(2).V, Sent: r.Num(3).V, Changed: r.Num(4).V, Schema: r.Text(5, 200),
			Text: strings.Clone(r.Raw(6)), Cut: len(r.Raw(6)) >= textLimit,
		})
	}
	read := func(ctx context.Context, s *db.Session) error {
		if err := s.Exec(ctx, db.TimeLimit(server, timeLimit)+", time_zone = '+00:00'"); err != nil {
			return err
		}
		return s.Rows(ctx, sql, rowLimit, count)
	}
	err := inspect.NewInspector(t.Driver).Session(ctx, n.Address, server, read)
	l.readAny = l.readAny || err == nil || rows > 0
	if rows == rowLimit {
		err = errors.New("that is the limit")
	}
	if err != nil {
		return fmt.Errorf("%d rows of mysql.slow_log are counted: %w. For all, copy mysql/slow_log.CSV from the data "+
			"directory and name it", rows, err)
	}
	return nil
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
		reachesBack = reachesBack || (entries == 0 && e.Start.Add(e.Took).Before(l.period.From))
		entries++
		l.count(cmp.Or(e.Container, node), e)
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

func (l *slowLogs) count(node string, e *slowlog.Entry) {
	end := e.Start.Add(e.Took)
	l.covered.Include(e.Start, end)
	e.RateLimit = cmp.Or(e.RateLimit, l.server.rateLimit)
	switch {
	case !l.period.Overlaps(e.Start, end):
	case e.Start.Before(l.turn):
		l.before.Add(node, e)
	default:
		l.after.Add(node, e)
	}
}

func (l *slowLogs) scan(ctx context.Context, s timeline.Source, each func(*slowlog.Entry)) error {
	file, err := s.Open()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	// Waking the other goroutine costs as much as dozens of entries. The bytes count too: an entry can have a megabyte.
	const mostEntries, mostBytes = 1024, 256 << 10
	batches := func(yield func([]slowlog.Entry) bool) {
		in, wanted := l.progress.reading(ctx, s.Name, file), true
		batch, size := make([]slowlog.Entry, 0, mostEntries), 0
		err = slowlog.Read(in, l.options.zone.Location, l.server.version, func(e *slowlog.Entry) {
			batch, size = append(batch, *e), size+len(e.Text)
			if len(batch) == mostEntries || size >= mostBytes {
				wanted = wanted && yield(batch)
				batch, size = make([]slowlog.Entry, 0, len(batch)), 0
			}
		})
		if wanted {
			yield(batch)
		}
	}
	for batch := range safe.Ahead(batches, 1) {
		for i := range batch {
			each(&batch[i])
		}
	}
	return err
}

func (l *slowLogs) result(ctx context.Context) (*top.Ranking, error) {
	switch {
	case ctx.Err() != nil:
		return nil, errors.New("interrupted")
	case !l.readAny:
		return nil, usage("%s", strings.Join(l.problems, " "))
	}
	// A slow log is sparse: the time without entries counts too.
	if known := l.covered.Within(l.period); known.From.Before(l.turn) && l.turn.Before(known.To) {
		l.before.Cover(known.From, l.turn)
		l.after.Cover(l.turn, known.To)
	}
	r, err := l.options.result(l.before.Ranking(), l.after.Ranking(), l.covered)
	if err == nil {
		r.Notes = append(r.Notes, l.problems...)
	}
	return r, err
}
