package longterm

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Edit is a change of a setting, of the version or of the schema, which was made between From and To.
type Edit struct {
	// Setting is the name of a variable. It is empty for a schema change.
	Setting string `json:"setting,omitempty"`
	Was     string `json:"was,omitempty"`
	Is      string `json:"is,omitempty"`
	// Statement is the normal form of a schema change. One that was only counted may have a Verb, such as DROP INDEX.
	Statement string `json:"statement,omitempty"`
	Verb      string `json:"verb,omitempty"`
	// Nodes are those whose setting changed, or to which a client sent the schema change, if that is known.
	Nodes []string  `json:"nodes,omitempty"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
}

// sameEdit is how far apart the reports of one change may be. Digests are read that seldom.
const sameEdit = 30 * time.Second

func (e *Edit) subject() [5]string { return [5]string{e.Setting, e.Was, e.Is, e.Statement, e.Verb} }

func (e *Edit) near(o *Edit) bool { return o.From.Sub(e.To) < sameEdit && e.From.Sub(o.To) < sameEdit }

// isSending reports whether it only says that a client of a node has changed a schema.
func (e *Edit) isSending() bool { return e.Setting == "" && e.Statement == "" && e.Verb == "" }

// saysMoreThan compares two reports of schema changes.
func (e *Edit) saysMoreThan(o *Edit) bool {
	return (e.Statement != "" && o.Statement == "") || (e.Verb != "" && o.isSending())
}

// weight prefers settings, since an application may create and drop tables all day.
func (e *Edit) weight() float32 {
	switch {
	case e.Setting != "":
		return 3
	case threads.Begins(e.Statement, []string{"ALTER", "CREATE INDEX", "CREATE UNIQUE", "DROP INDEX"}):
		return 2
	}
	return 1
}

func (e Edit) printable() Edit {
	e.Nodes = slices.Clone(e.Nodes)
	for _, text := range []*string{&e.Setting, &e.Was, &e.Is, &e.Statement, &e.Verb} {
		*text = model.Printable(*text, 1024)
	}
	for i, name := range e.Nodes {
		e.Nodes[i] = model.Printable(name, 256)
	}
	return e
}

// addEdit merges the reports that several nodes, or several samples, give of one change.
func addEdit(all []Edit, next Edit) []Edit {
	const recent = 200
	if next.isSending() { // Its node and its exact time are what it has to tell.
		return append(all, next)
	}
	for i := len(all) - 1; i >= max(len(all)-recent, 0); i-- {
		known := &all[i]
		if known.subject() != next.subject() || !known.near(&next) {
			continue
		}
		for _, node := range next.Nodes {
			known.Nodes = lists.AppendNew(known.Nodes, node)
		}
		return all
	}
	return append(all, next)
}

// Settled returns each change once, the newest first. What only a counter shows of a schema change is joined to the
// report that says more of it.
func Settled(reports []Edit) (edits []Edit) {
	for _, e := range reports {
		repeats := func(o Edit) bool { return o.saysMoreThan(&e) && o.near(&e) }
		followsSwitch := func(o Edit) bool { return o.Setting == "performance_schema" && o.near(&e) }
		switch {
		case e.Setting == "" && slices.ContainsFunc(reports, repeats):
			continue
		case strings.HasPrefix(e.Setting, "performance_schema_") && slices.ContainsFunc(reports, followsSwitch):
			continue // The server sizes these by itself.
		case e.Nodes == nil:
			e.Nodes = senderOf(&e, reports)
		}
		edits = append(edits, e)
	}
	slices.SortFunc(edits, func(a, b Edit) int {
		return cmp.Or(b.To.Compare(a.To), cmp.Compare(a.Setting, b.Setting), cmp.Compare(a.Statement, b.Statement))
	})
	return edits
}

// senderOf returns the node whose clients changed a schema at that time, unless those of several did.
func senderOf(e *Edit, reports []Edit) (nodes []string) {
	for i := range reports {
		if o := &reports[i]; o.isSending() && !o.From.After(e.To) && !e.From.After(o.To) {
			nodes = append(nodes, o.Nodes...)
		}
	}
	if nodes = slices.Compact(slices.Sorted(slices.Values(nodes))); len(nodes) != 1 {
		return nil
	}
	return nodes
}

// Editor finds the edits in snapshots. Its zero value is ready.
type Editor struct {
	// Reports may have one change several times: see Settled.
	Reports []Edit
	last    map[string]*model.Sample // by node
}

// Add compares the next snapshot with those before it.
func (e *Editor) Add(s *model.Snapshot) {
	if e.last == nil {
		e.last = map[string]*model.Sample{}
	}
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		if was := e.last[n.ID]; was != nil {
			e.addSettings(n, was)
			e.addSchema(n, was)
			e.addDigests(n, was.Slow.Digests, n.Sample.Slow.Digests)
		}
		e.last[n.ID] = n.Sample
	}
}

func (e *Editor) addSettings(n *model.Node, was *model.Sample) {
	all := settings.Edited(&was.Slow, &n.Sample.Slow)
	if old, now := was.Server.Version, n.Sample.Server.Version; old != now && old != "" && now != "" {
		all = append(all, settings.Edit{Name: "version", Was: old, Is: now, From: was.At})
	}
	for _, c := range all {
		edit := Edit{Setting: c.Name, Was: c.Was, Is: c.Is, Nodes: []string{n.Name}, From: c.From, To: n.Sample.At}
		e.Reports = addEdit(e.Reports, edit)
	}
}

// addSchemaChange notes a report. Appliers run, count and digest a schema change like the client's thread does, so only
// a client's thread or account shows where it was sent.
func (e *Editor) addSchemaChange(n *model.Node, byClient bool, edit Edit) {
	if byClient || (n.WithoutGalera() && len(n.Links()) == 0) {
		edit.Nodes = []string{n.Name}
	}
	e.Reports = addEdit(e.Reports, edit)
}

// addSchema finds a long change in the process list, and any in the counters.
func (e *Editor) addSchema(n *model.Node, was *model.Sample) {
	now := n.Sample
	for i := range now.Processes.Rows {
		if p := &now.Processes.Rows[i]; threads.ChangesSchema(p) {
			e.addSchemaChange(n, !p.System(), Edit{Statement: sqltext.Normalise(p.Query), From: was.At.Add(-p.Time), To: now.At})
		}
	}
	if c := now.Counts; c != nil && c != was.Counts && c.TableChanges > 0 {
		e.addSchemaChange(n, false, Edit{Verb: c.TableChange, From: c.At.Add(-c.Span), To: c.At})
	}
	old, read := was.Slow.Accounts, now.Slow.Accounts
	if old == nil || read == nil || old.Error != "" || !read.At.After(old.At) {
		return
	}
	for user, count := range read.Of {
		if count.SchemaChanges > old.Of[user].SchemaChanges {
			e.addSchemaChange(n, true, Edit{From: old.At, To: read.At})
		}
	}
}

// addDigests finds the statement of a brief change.
func (e *Editor) addDigests(n *model.Node, old, read *model.Digests) {
	if old == nil || read == nil || !read.At.After(old.At) {
		return
	}
	for i := range read.Rows {
		d := &read.Rows[i]
		if !threads.DefinesTables(d.Text) {
			continue
		}
		at := slices.IndexFunc(old.Rows, func(o model.Digest) bool { return o.ID == d.ID && o.Schema == d.Schema })
		edit, ended := Edit{Statement: sqltext.Normalise(d.Text), From: old.At, To: read.At}, read.At.Add(-d.Age)
		switch {
		case at >= 0 && d.Calls > old.Rows[at].Calls:
			e.addSchemaChange(n, false, edit)
		case at < 0 && ended.After(old.At.Add(-time.Second)):
			edit.From, edit.To = ended.Add(-d.Max-time.Second), ended.Add(time.Second)
			e.addSchemaChange(n, false, edit)
		}
	}
}
