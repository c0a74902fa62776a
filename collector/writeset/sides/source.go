// Package sides fetches write-sets from hosts or copies, and finds what only one side of a split brain has.
package sides

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Source is the files of one node.
type Source struct {
	Name string
	Last int64           // its last seqno; 0 if unknown
	Log  *splitbrain.Log // may be nil
	// Paged is what ReadPages returned before the server was stopped.
	Paged []*writeset.Transaction
	// Disconnected is set by a reading that has lost the connection to the host. Another one may get more.
	Disconnected error

	parted          time.Time // a little before the fork, if logs show that
	history         string
	logsOthers      bool
	caches, binlogs func(context.Context) ([]string, error) // the newest first
	open            func(ctx context.Context, path string) (io.ReadCloser, error)
}

var binlogName = regexp.MustCompile(`\.\d{6,}$`)

func isBinlog(file string) bool {
	name := path.Base(file)
	other := strings.Contains(name, "relay") || strings.HasPrefix(name, "gcache.") || strings.HasPrefix(name, "aria_log")
	return binlogName.MatchString(name) && !other
}

// binlogsAmong returns the newest first. Within a series the numbers decide, since times are the same at a rotation.
func binlogsAmong(files []string) []string {
	series := func(file string) string { return strings.TrimSuffix(file, path.Ext(file)) }
	var logs []string
	rank := map[string]int{}
	for _, file := range files {
		if isBinlog(file) {
			logs = append(logs, file)
			rank[series(file)] = cmp.Or(rank[series(file)], len(logs))
		}
	}
	slices.SortFunc(logs, func(a, b string) int {
		return cmp.Or(rank[series(a)]-rank[series(b)], len(b)-len(a), cmp.Compare(b, a))
	})
	return logs
}

func isPage(file string) bool { return strings.HasPrefix(path.Base(file), "gcache.page.") }

// Copies returns a source of local files. A folder stands for its gcache and its binary logs.
func Copies(paths ...string) (*Source, error) {
	var caches, named, binlogs []string
	for _, name := range paths {
		info, err := os.Stat(name)
		if err != nil {
			return nil, err
		}
		if !info.IsDir() {
			named = append(named, name)
			continue
		}
		entries, err := os.ReadDir(name)
		if err != nil {
			return nil, err
		}
		for _, e := range slices.Backward(entries) {
			if file := path.Join(name, e.Name()); isBinlog(file) {
				binlogs = append(binlogs, file)
			} else if e.Name() == "galera.cache" || isPage(file) {
				caches = append(caches, file)
			}
		}
	}
	// Files that were named are all read, but in the order that the reader needs.
	namedLogs := binlogsAmong(named)
	caches = slices.Concat(caches, slices.DeleteFunc(named, isBinlog), namedLogs)
	return &Source{
		Name:    model.Printable(strings.Join(paths, ", "), 200),
		caches:  func(context.Context) ([]string, error) { return caches, nil },
		binlogs: func(context.Context) ([]string, error) { return binlogs, nil },
		open:    func(_ context.Context, file string) (io.ReadCloser, error) { return bounded.Open(file) },
	}, nil
}

// OnHost returns the source of a node. reading is its host's, and may be nil if the node runs.
func OnHost(hosts *inventory.Hosts, n *model.Node, reading *inventory.Reading) *Source {
	name, facts := hosts.Of(n)
	files := &host.Files{Transport: hosts.Transport, Host: name, Facts: facts}
	logsOthers := model.ParseFlag(cmp.Or(n.Setting("log_replica_updates"), n.Setting("log_slave_updates")))
	s := &Source{Name: n.Name, logsOthers: logsOthers == model.On}
	dir, options := facts.DataDir, n.Setting("wsrep_provider_options")
	if n.Up() {
		s.Last, s.history = n.Status().LastCommitted.V, n.Status().ClusterStateUUID
	} else if reading != nil && reading.State != nil {
		dir, s.Last = cmp.Or(reading.State.DataDir.Value.Path, dir), reading.Position().Seqno
		s.history = reading.Position().UUID
		options = cmp.Or(options, reading.State.Options.Value.Values["wsrep_provider_options"])
	}
	s.open = func(ctx context.Context, file string) (io.ReadCloser, error) { return files.Open(ctx, file), nil }
	s.caches = func(ctx context.Context) ([]string, error) {
		set := model.ProviderOptions(options)
		home := within(dir, set["gcache.dir"])
		pages, err := files.List(ctx, home+"/gcache.page.")
		return append([]string{within(home, cmp.Or(set["gcache.name"], "galera.cache"))}, pages...), err
	}
	s.binlogs = func(ctx context.Context) ([]string, error) {
		base, named := host.ReadFileOptions(ctx, hosts.Transport, name, facts).Value.Values["log_bin"]
		prefix := within(dir, path.Dir(base)) + "/"
		if !named && model.ParseFlag(n.Setting("log_bin")) == model.Off {
			return nil, nil
		}
		if !named {
			prefix += "binlog." // MySQL 8 logs by default
		}
		all, err := files.List(ctx, prefix)
		return binlogsAmong(all), err
	}
	return s
}

func within(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(dir, name)
}

// read takes the gcache, and then binary logs for as long as more is wanted. It fails only if nothing could be read.
func (s *Source) read(ctx context.Context, r *writeset.Reader, wantsMore func() bool) (notes []string, err error) {
	note := func(what string, err error) {
		s.checkConnection(err)
		if err != nil {
			notes = append(notes, model.Printable(what+": "+err.Error()+".", 400))
		}
	}
	r.LogsOthers = s.logsOthers
	caches, err := s.caches(ctx)
	if err != nil {
		s.checkConnection(err)
		return nil, err
	}
	for _, file := range caches {
		note(file, s.readFile(ctx, r, file))
	}
	for _, t := range s.Paged {
		r.Deliver(t)
	}
	if !s.parted.IsZero() && (len(r.Has) != 1 || wantsMore()) {
		r.DiscardedSince = s.parted
		s.checkConnection(s.readFile(ctx, r, caches[0])) // other errors were noted the first time
	}
	s.readBinlogs(ctx, r, func() bool { return len(r.Has) == 0 || wantsMore() }, note)
	r.Finish()
	if r.Damaged > 0 {
		notes = append(notes, "Left out as damaged or too large: "+humanize.Count(r.Damaged, "write-set")+".")
	}
	if len(r.Has) == 0 && r.Unnumbered == 0 {
		return nil, errors.New(cmp.Or(strings.Join(notes, " "), s.Name+": no write-sets of Galera 4 were found"))
	}
	return notes, nil
}

// ReadPages returns the write-sets that did not fit in the ring. A server deletes their files when it stops.
func (s *Source) ReadPages(ctx context.Context) ([]*writeset.Transaction, error) {
	paged := &Latest{Limit: Limit()}
	r := &writeset.Reader{Each: paged.Add}
	files, err := s.caches(ctx)
	for _, file := range files {
		if isPage(file) {
			err = cmp.Or(err, s.readFile(ctx, r, file))
		}
	}
	latest, _ := paged.Result() // the others become a gap
	return latest, err
}

func (s *Source) checkConnection(err error) {
	if e, ok := errors.AsType[*transport.Error](err); ok &&
		(e.Kind == transport.Unreachable || e.Kind == transport.TimeOut) {
		s.Disconnected = err
	}
}

func (s *Source) readBinlogs(ctx context.Context, r *writeset.Reader, wanted func() bool, note func(string, error)) {
	if !wanted() {
		return
	}
	files, err := s.binlogs(ctx)
	note("The binary logs", err)
	for i := 0; i < len(files) && ctx.Err() == nil && wanted(); i++ {
		note(files[i], s.readFile(ctx, r, files[i]))
	}
}

func (s *Source) readFile(ctx context.Context, r *writeset.Reader, name string) error {
	file, err := s.open(ctx, name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	defer context.AfterFunc(ctx, func() { _ = file.Close() })()
	if err := r.ReadNamed(name, file); ctx.Err() == nil {
		return err
	}
	return errors.New("the time ran out before its end")
}

// Filter chooses transactions. Its zero values are open ends.
type Filter struct {
	From, To time.Time
	Seqnos   writeset.Range
	// Each, if set, gets each transaction that is chosen, in no order. That is valid until Each returns.
	Each func(*writeset.Transaction)
}

func (f *Filter) isLate(t *writeset.Transaction) bool {
	byTime := !f.To.IsZero() && t.At.After(f.To)
	bySeqno := f.Seqnos.Last > 0 && t.Seqno > f.Seqnos.Last
	return byTime || bySeqno
}

// Summarise returns a summary that is not finished yet.
func (s *Source) Summarise(ctx context.Context, f Filter) (*writeset.Summary, error) {
	sum, first := writeset.NewSummary(), max(f.Seqnos.First, 1)
	r := &writeset.Reader{Each: func(t *writeset.Transaction) {
		sum.Learn(t.Members)
		if t.Writes() && t.At.Before(f.From) {
			first = max(first, t.Seqno)
		} else if t.Seqno >= f.Seqnos.First && !f.isLate(t) {
			sum.Add(t)
			if f.Each != nil && t.Writes() {
				f.Each(t)
			}
		}
	}}
	hasStart := !f.From.IsZero() || f.Seqnos.First > 0
	notes, err := s.read(ctx, r, func() bool { return hasStart && r.Has.Span().First > first })
	sum.Notes, sum.Has = notes, r.Has
	sum.Lacks = r.Has.Lacking(writeset.Range{First: first, Last: cmp.Or(f.Seqnos.Last, max(s.Last, r.Has.Span().Last))})
	return sum, err
}

// OfCluster is Summarise on the named node, or else on the one that has least to do.
func OfCluster(ctx context.Context, hosts *inventory.Hosts, s *model.Snapshot, name string, f Filter,
) (*writeset.Summary, error) {
	nodes := model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool {
		return n.Name == name || (name == "" && n.Up())
	})
	if len(nodes) == 0 {
		return nil, errors.New("no such node answers: choose one with --node, or name a copy of galera.cache")
	}
	n := slices.MinFunc(nodes, func(a, b *model.Node) int { return cmp.Compare(judge.LagOf(a), judge.LagOf(b)) })
	var reading *inventory.Reading
	if !n.Up() {
		reading = hosts.Inspect(ctx, n, time.Now)
	}
	sum, err := OnHost(hosts, n, reading).Summarise(ctx, f)
	for _, member := range model.NodesWhere(s.Nodes, (*model.Node).Up) {
		sum.Learn(map[string]string{writeset.OriginOf(member.Status().GcommUUID): member.Name})
	}
	sum.Notes = append([]string{"Read on " + n.Name + "."}, sum.Notes...)
	if len(s.Members().Components) > 1 {
		sum.Notes = append(sum.Notes, "The cluster is split, so other nodes may have other writes.")
	}
	return sum, err
}
