package privacy

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Redactor removes statement literals, client accounts and client hosts from snapshots. It keeps node, schema and table
// names and all counters, so problems can still be diagnosed.
//
// It remembers the names it has seen, to replace them in messages and unmarked prose too, and caches the samples of the latest snapshot. It
// is not safe for concurrent use.
type Redactor struct {
	keepsNames     bool              // accounts and hosts get no pseudonyms
	key            string            // the cluster's name
	users          map[string]string // pseudonyms by name
	multiWordUsers []string          // user names that contain separators
	hosts          map[string]string
	issued         map[string]bool   // pseudonyms, which must not be replaced again
	nodeNames      map[string]bool   // node names and addresses, which are kept
	texts          map[string]string // cache of redacted sentences without marks
	replaced       map[string]string // cache of replaceNames
	replacedWith   int               // the number of names that were known for it
	sentences      sentences
	samples        map[*model.Sample]*model.Sample
	// Two-generation cache of masked statements: entries unused for a whole generation are evicted.
	young, old map[string]string
}

// maxNames bounds each of the user, host and sentence caches.
const maxNames = 20000

// NewRedactor returns a Redactor for one cluster.
func NewRedactor() *Redactor {
	return &Redactor{
		users: make(map[string]string), hosts: make(map[string]string), issued: make(map[string]bool),
		nodeNames: make(map[string]bool), texts: make(map[string]string), young: make(map[string]string),
		replaced: make(map[string]string),
	}
}

// Snapshot returns a redacted copy of s.
func (r *Redactor) Snapshot(s *model.Snapshot) *model.Snapshot {
	if s.Private {
		return s
	}
	r.Learn(s)
	out := *s
	out.Private = true
	samples := make(map[*model.Sample]*model.Sample, len(s.Nodes))
	out.Nodes = make([]*model.Node, len(s.Nodes))
	for i, n := range s.Nodes {
		out.Nodes[i] = r.node(n, samples)
	}
	r.samples = samples
	out.Troubles = nil
	out.Outages, out.Balancers = r.outages(s.Outages), r.balancers(s.Balancers)
	out.Backups, out.NotSeen = r.backups(s.Backups), slices.Clone(s.NotSeen)
	for i := range out.NotSeen {
		out.NotSeen[i].Why = r.Error(out.NotSeen[i].Why)
	}
	if !s.Marked {
		r.searchOwnWords(&out)
	}
	out.Findings = make([]model.Finding, len(s.Findings))
	for i := range s.Findings {
		out.Findings[i] = r.Finding(&s.Findings[i])
	}
	out.Headline = r.headline(s, out.Findings)
	out.Events = make([]model.Event, len(s.Events))
	for i := range s.Events {
		out.Events[i] = r.Event(&s.Events[i])
	}
	out.Earlier = slices.Clone(s.Earlier)
	for i := range out.Earlier {
		out.Earlier[i].Text = r.LogLine(out.Earlier[i].Text)
	}
	return &out
}

func (r *Redactor) backups(b *model.Backups) *model.Backups {
	if b == nil {
		return nil
	}
	out := *b
	out.Unread = nil
	for _, why := range b.Unread {
		out.Unread = append(out.Unread, r.Error(why))
	}
	return &out
}

// Learn records the names in s without copying it. Later sentences may name a thread that has since ended.
func (r *Redactor) Learn(s *model.Snapshot) {
	if key := clusterKey(s); key != r.key {
		r.key = key
		clear(r.users)
		clear(r.hosts)
		r.samples, r.multiWordUsers = nil, nil
		clear(r.texts)
		clear(r.replaced)
	}
	if len(r.texts) > maxNames || len(r.users) > maxNames || len(r.hosts) > maxNames {
		clear(r.texts)
		clear(r.replaced)
		clear(r.users)
		clear(r.hosts)
		clear(r.issued)
		r.multiWordUsers = nil
	}
	for _, n := range s.Nodes {
		for _, name := range append(n.Addresses(), n.ID, n.Name, n.Address) {
			r.nodeNames[name], r.nodeNames[model.WithoutPort(name)] = true, true
		}
		if n.Sample == nil {
			continue
		}
		r.nodeNames[n.Sample.Server.Hostname], r.nodeNames[n.Sample.Server.NodeName] = true, true
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			r.User(p.User)
			r.Host(p.Host)
		}
		r.learnDeadlocked(n.Sample.Slow.Deadlocks)
		if t := n.Sample.Slow.Tallies; t != nil {
			r.learnRefused(t)
		}
	}
	if !s.Marked {
		r.learnEvidence(s.Findings)
	}
}

// learnRefused records the hosts and accounts whose logins fail: they are in no process list.
func (r *Redactor) learnRefused(t *model.Tallies) {
	for _, row := range t.Rows {
		switch row.Kind {
		case model.TallyHost:
			r.Host(row.Name)
		case model.TallyAccount:
			r.User(row.Name)
		}
	}
}

// learnEvidence is learnRefused for a recording without marks, which has these names only in its findings.
func (r *Redactor) learnEvidence(findings []model.Finding) {
	for i := range findings {
		for _, e := range findings[i].Evidence {
			switch e.Variable {
			case "most refused host":
				r.Host(e.Value)
			case "most refused account":
				r.User(e.Value)
			}
		}
	}
}

// clusterKey returns the key for pseudonyms: the cluster name the servers report, which is the same on every console.
func clusterKey(s *model.Snapshot) string {
	key := ""
	for _, n := range s.Nodes {
		if n.Sample == nil || n.Sample.Server.ClusterName == "" {
			continue
		}
		if name := n.Sample.Server.ClusterName; key == "" || name < key {
			key = name
		}
	}
	if key == "" {
		key = s.Cluster
	}
	return key
}

func (r *Redactor) failure(f *model.Failure) *model.Failure {
	if f == nil {
		return nil
	}
	out := *f
	out.Text, out.Reason = r.Error(f.Text), r.Error(f.Reason)
	out.Partial = nil
	return &out
}

// balancers masks the errors of balancers and of their checks, which may name an account.
func (r *Redactor) balancers(all []model.Balancer) []model.Balancer {
	all = slices.Clone(all)
	for i := range all {
		b := &all[i]
		b.Found = model.AtBalancer{} // its statements, accounts and hosts are only for the diagnosis
		b.Failure, b.Backends = r.failure(b.Failure), slices.Clone(b.Backends)
		for j := range b.Backends {
			b.Backends[j].Why = r.Error(b.Backends[j].Why)
		}
	}
	return all
}

func (r *Redactor) maskFound(own *model.Node) {
	f := &own.Found
	f.Readings, f.AccountLimits = slices.Clone(f.Readings), slices.Clone(f.AccountLimits)
	for i := range f.Readings {
		f.Readings[i].Why = r.Error(f.Readings[i].Why)
	}
	for i := range f.AccountLimits {
		f.AccountLimits[i].User = r.User(f.AccountLimits[i].User)
	}
}

func (r *Redactor) node(n *model.Node, samples map[*model.Sample]*model.Sample) *model.Node {
	out := *n
	out.Failure = r.failure(n.Failure)
	r.maskFound(&out)
	if n.Exit != nil {
		out.Exit = &model.Exit{Reason: n.Exit.Reason, Line: r.Error(n.Exit.Line)}
	}
	out.Aborts, out.Flaws = r.aborts(n.Aborts), r.flaws(n.Flaws)
	if n.Host != nil {
		out.Host = new(*n.Host)
		out.Host.Error = r.Error(n.Host.Error)
	}
	if n.Sample == nil {
		return &out
	}
	// A stale node repeats its previous sample.
	copied := r.samples[n.Sample]
	if copied == nil {
		copied = r.sample(n.Sample)
	}
	samples[n.Sample] = copied
	out.Sample = copied
	return &out
}

func (r *Redactor) sample(s *model.Sample) *model.Sample {
	out := *s
	out.Processes.Error = r.Error(s.Processes.Error)
	out.Processes.Rows = slices.Clone(s.Processes.Rows)
	for i := range out.Processes.Rows {
		r.process(&out.Processes.Rows[i])
	}
	r.slow(&out.Slow)
	return &out
}

func (r *Redactor) process(p *model.Process) {
	p.User, p.Host = r.User(p.User), r.Host(p.Host)
	p.Query, p.LongQuery = r.Query(p.Query), ""
	// States such as "User lock" come from the server, but procedures can set their own.
	p.State = r.Query(p.State)
}

// masksKept is the size of one cache generation.
const masksKept = 8192

// Query is sqltext.MaskLiterals with a cache, since process lists are repetitive.
func (r *Redactor) Query(sql string) string {
	const longest = 4096 // bytes; longer statements are not cached
	if sql == "" || len(sql) > longest {
		return sqltext.MaskLiterals(sql)
	}
	if out, ok := r.young[sql]; ok {
		return out
	}
	out, ok := r.old[sql]
	if !ok {
		out = sqltext.MaskLiterals(sql)
	}
	if len(r.young) >= masksKept {
		r.young, r.old = make(map[string]string, masksKept), r.young
	}
	r.young[sql] = out
	return out
}

// slow replaces the slow readings in s with redacted copies.
func (r *Redactor) slow(s *model.Slow) {
	s.Tallies, s.Accounts = nil, nil // neither is shown or stored
	s.DropSummaries()
	s.Detach(func(read *model.Reading) { read.Error = r.Error(read.Error) })
	r.deadlocks(s)
	if v := s.Variables; v != nil {
		v.Values = maps.Clone(v.Values)
	}
	if v := s.Settings; v != nil {
		v.Rows = maps.Clone(v.Rows)
		for name, a := range v.Rows {
			a.By = r.User(a.By)
			a.Value, a.Default = MaskSetting(name, a.Value), MaskSetting(name, a.Default)
			a.Persisted = MaskSetting(name, a.Persisted)
			v.Rows[name] = a
		}
	}
	if p := s.Replication; p != nil {
		p.Sources = slices.Clone(p.Sources)
		for i := range p.Sources {
			l := &p.Sources[i]
			l.User, l.State = r.User(l.User), r.Query(l.State)
			l.IOError.Text, l.SQLError.Text = r.Error(l.IOError.Text), r.Error(l.SQLError.Text)
			l.Failed = slices.Clone(l.Failed)
			for j := range l.Failed {
				l.Failed[j] = r.Query(l.Failed[j])
			}
			l.Workers = slices.Clone(l.Workers)
			for j := range l.Workers {
				l.Workers[j].State = r.Query(l.Workers[j].State)
			}
		}
	}
	if d := s.Digests; d != nil {
		d.Rows = slices.Clone(d.Rows)
		for i := range d.Rows {
			d.Rows[i].Text, d.Rows[i].Sample = sqltext.MaskLiterals(d.Rows[i].Text), sqltext.MaskLiterals(d.Rows[i].Sample)
		}
	}
	if l := s.Locks; l != nil {
		l.Waits, l.Known = slices.Clone(l.Waits), slices.Clone(l.Known)
		for i := range l.Waits {
			l.Waits[i].Object = sqltext.MaskLiterals(l.Waits[i].Object)
		}
		for i := range l.Known {
			k := &l.Known[i]
			// Records are row keys. They get stable pseudonyms because waits are matched by record.
			k.Object, k.Record = sqltext.MaskLiterals(k.Object), r.pseudonym("record", k.Record)
		}
	}
}

// PrivateSetting reports whether a setting holds a statement, like init_connect. It also matches init_file, but masking
// leaves a file name unchanged.
func PrivateSetting(name string) bool { return strings.HasPrefix(name, "init_") }

// MaskSetting returns the redacted value of a setting.
func MaskSetting(name, value string) string {
	if PrivateSetting(name) {
		return sqltext.MaskLiterals(value)
	}
	return value
}
