package timeline

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/history"
)

// node is the log of a node, put together from its files.
type node struct {
	name   string // of its column; unique
	logged string // its name in the logs of the others; "" if that is not known
	files  []*file
	events []*event
	facts  []history.Fact    // of each event
	lines  map[lineAt]*event // those that may explain a failure
}

func (n *node) first() (at time.Time) {
	for _, f := range n.files {
		if at.IsZero() || !f.first.IsZero() && f.first.Before(at) {
			at = f.first
		}
	}
	return at
}

func (n *node) last() time.Time {
	return slices.MaxFunc(n.files, func(a, b *file) int { return a.last.Compare(b.last) }).last
}

// nodesOf sorts files by node: by the name in them, or else by their own names.
func nodesOf(files []*file) []*node {
	slices.SortStableFunc(files, byAge)
	shared := sharedNames(files)
	var nodes []*node
	join := func(f *file, n *node) {
		if n == nil {
			n = &node{logged: f.node}
			nodes = append(nodes, n)
		}
		n.files = append(n.files, f)
	}
	named := func(f *file) bool { return f.source.Fetched || f.source.Node != "" || f.node != "" && !shared[f.node] }
	for _, f := range files {
		switch {
		case f.source.Fetched:
			nodes = append(nodes, &node{name: f.name, logged: cmp.Or(f.node, f.name), files: []*file{f}})
		case named(f):
			join(f, sole(nodes, func(n *node) bool { return n.logged == f.node }))
		}
	}
	for _, f := range files {
		if !named(f) && f.server {
			join(f, ownerOf(f, nodes))
		}
	}
	for _, f := range files {
		if !named(f) && !f.server {
			join(f, cmp.Or(ownerOf(f, nodes), ownerOfToolLog(f, nodes)))
		}
	}
	for _, n := range nodes {
		slices.SortStableFunc(n.files, byAge)
		n.events = n.merged()
		n.facts = factsOf(n.events)
		if slices.ContainsFunc(n.files, named) {
			n.name = cmp.Or(n.name, n.logged)
		}
	}
	nameByFiles(nodes)
	slices.SortStableFunc(nodes, func(a, b *node) int { return humanize.CompareNatural(a.name, b.name) })
	return nodes
}

func factsOf(events []*event) []history.Fact {
	facts := make([]history.Fact, len(events))
	for i, e := range events {
		facts[i] = e.Fact()
	}
	return facts
}

func byAge(a, b *file) int { return cmp.Or(a.first.Compare(b.first), cmp.Compare(a.name, b.name)) }

// sole returns the node that fits, or nil if none or several do.
func sole(nodes []*node, fits func(*node) bool) *node {
	i := slices.IndexFunc(nodes, fits)
	if i < 0 || slices.ContainsFunc(nodes[i+1:], fits) {
		return nil
	}
	return nodes[i]
}

// sharedNames returns the names that several members of one view have. Option files get copied.
func sharedNames(files []*file) map[string]bool {
	shared := map[string]bool{}
	for _, f := range files {
		for _, e := range f.events {
			for _, name := range e.SharedNames() {
				shared[name] = true
			}
		}
	}
	return shared
}

// ownerOf finds the node of a file that does not name it: the one with a file of which it is a rotation, or whose name
// is in its path.
func ownerOf(f *file, nodes []*node) *node {
	possible := func(n *node) bool { return !slices.ContainsFunc(n.files, f.contradicts) }
	rotated := func(n *node) bool {
		return slices.ContainsFunc(n.files, func(o *file) bool { return o.stem == f.stem }) && possible(n)
	}
	inPath := func(n *node) bool { return n.logged != "" && hasWord(f.path(), n.logged) && possible(n) }
	if n := sole(nodes, rotated); n != nil {
		return n
	}
	return sole(nodes, inPath)
}

// contradicts reports whether two files cannot be of one server: they cover the same time with mostly different lines.
func (f *file) contradicts(o *file) bool {
	if !f.server || !o.server || !f.first.Before(o.last) || !o.first.Before(f.last) {
		return false
	}
	has := map[lineKey]bool{}
	for _, e := range o.events {
		has[e.key()] = true
	}
	common, different := 0, 0
	for _, e := range f.events {
		switch {
		case e.Kind == errorlog.Summary, !e.At.After(o.first), !e.At.Before(o.last):
		case has[e.key()]:
			common++
		default:
			different++
		}
	}
	return different > common
}

// ownerOfToolLog finds the node on which a backup tool ran: the one in whose folder its log is, or the donor or joiner
// of the transfer that began then.
func ownerOfToolLog(f *file, nodes []*node) *node {
	beside := func(o *file) bool { return filepath.Dir(o.name) == filepath.Dir(f.name) }
	if n := sole(nodes, func(n *node) bool { return slices.ContainsFunc(n.files, beside) }); n != nil {
		return n
	}
	var request *event
	for _, n := range nodes {
		for _, o := range n.files {
			for _, e := range o.events {
				if e.Kind == errorlog.Requested && !e.At.After(f.first.Add(sameMoment)) && (request == nil || e.At.After(request.At)) {
					request = e
				}
			}
		}
	}
	if request == nil {
		return nil
	}
	party := request.Transfer.Donor
	if base := filepath.Base(f.name); strings.Contains(base, "prepare") || strings.Contains(base, "move") {
		party = request.Transfer.Joiner
	}
	f.node = party.Name
	if f.node == "" {
		return nil
	}
	return sole(nodes, func(n *node) bool { return n.logged == party.Name })
}

// rotation matches the end of a name that rotation, compression or a copy has changed.
var rotation = lazy.Regexp(
	`(?i)(\.(gz|zst|bz2|txt|log|err|old|bak|\d+)|-old|[-_.]\d{4}-?\d\d-?\d\d[-_T\d]*|[-_.]previous| ?\(\d+\))$`)

var addressName = lazy.Regexp(`\d+\.\d+\.\d+\.\d+$`)

// stem is a path without what tells the files of one log apart.
func stem(path string) string {
	for {
		end := rotation().FindString(filepath.Base(path))
		fifthNumber := addressName().MatchString(strings.TrimSuffix(path, end))
		if end == "" || end == filepath.Base(path) || addressName().MatchString(path) && !fifthNumber {
			return path
		}
		path = strings.TrimSuffix(path, end)
	}
}

func hasWord(text, word string) bool {
	found, _ := regexp.MatchString(`(^|[^\pL\pN])`+regexp.QuoteMeta(word)+`($|[^\pL\pN])`, text)
	return found
}

// nameByFiles names the nodes that have no name of their own after their files, with as much of the path as it takes.
func nameByFiles(nodes []*node) {
	ending := func(n *node, parts int) string {
		path := strings.Split(filepath.ToSlash(n.files[0].stem), "/")
		return strings.Join(path[max(len(path)-parts, 0):], "/")
	}
	for i, n := range nodes {
		if n.name != "" {
			continue
		}
		name := cmp.Or(n.logged, ending(n, 1))
		if n.logged != "" && n.files[0].server {
			name, n.logged = ending(n, 1), "" // others have that name too
		}
		taken := func(parts int) bool {
			return slices.ContainsFunc(nodes, func(o *node) bool { return o != n && (o.name == name || parts > 0 && ending(o, parts) == name) })
		}
		for parts := 1; parts < 4 && taken(parts); parts++ {
			name = ending(n, parts+1)
		}
		if sameStem := taken(4); sameStem {
			name = filepath.Base(n.files[0].path())
		}
		if taken(0) {
			name = fmt.Sprintf("%s#%d", name, i+1)
		}
		n.name = name
	}
}

type lineKey struct {
	at   int64
	kind errorlog.Kind
	text string
	pos  history.Position
}

func (e *event) key() lineKey { return lineKey{e.At.UnixMicro(), e.Kind, e.Text, e.Position} }

// merged returns the events of all files in order. What several of them have is there once.
func (n *node) merged() []*event {
	superseded := joinRuns(n.files)
	kept := map[lineKey]int{}
	lists := make([][]*event, len(n.files))
	for i, f := range n.files {
		here := map[lineKey]int{}
		for _, e := range f.events {
			if !f.server {
				e.File = cmp.Or(e.File, filepath.Base(f.name))
			}
			if e.Kind != errorlog.Summary && len(n.files) > 1 {
				key := e.key()
				here[key]++
				if here[key] <= kept[key] {
					continue
				}
				kept[key]++
			}
			if !superseded[e] {
				lists[i] = append(lists[i], e)
			}
		}
	}
	events := interleave(lists, func(e *event) time.Time { return e.At })
	if len(lists) > 1 {
		closeRunsLast(events)
	}
	return events
}

// closeRunsLast moves a summary behind the lines of the same second that another file has added to its run.
func closeRunsLast(events []*event) {
	for i := 0; i+1 < len(events); i++ {
		e, next := events[i], events[i+1]
		itsOwn := next.Kind != errorlog.Summary && next.Kind != errorlog.Started && next.file != e.file && next.At.Equal(e.At)
		if e.Kind == errorlog.Summary && itsOwn {
			events[i], events[i+1] = next, e
		}
	}
}

// interleave merges lists by time, and keeps the order of each even where its clock went back.
func interleave[T any](lists [][]T, at func(T) time.Time) []T {
	if len(lists) <= 1 {
		return slices.Concat(lists...)
	}
	a, b := interleave(lists[:len(lists)/2], at), interleave(lists[len(lists)/2:], at)
	out := make([]T, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if at(b[0]).Before(at(a[0])) {
			out, b = append(out, b[0]), b[1:]
		} else {
			out, a = append(out, a[0]), a[1:]
		}
	}
	return append(append(out, a...), b...)
}
