package panes

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/topology"
)

// linkAgeText formats how far a link is behind its own source.
func linkAgeText(l *model.Source) string {
	if l.LateBy == model.ByPosition {
		return "at least " + topology.Seconds(l.LinkAge())
	}
	return topology.Seconds(l.LinkAge())
}

// sourceSection describes one link to a source.
func sourceSection(e *console.Env, l *model.Source) draw.Section {
	c := e.LinkCondition(l)
	behind := "NULL, since the applier is stopped"
	if l.Behind.Known {
		behind = topology.Seconds(l.Behind) + " behind (age of the event being applied)"
	}
	s := draw.Section{Title: "Replicates from " + e.Snap.SourceName(l), Detail: l.Connection, Facts: []draw.Fact{
		{Name: "now", Value: c.String(), St: c.St},
		e.Plain("receives", flagWord(l.Receives, "connecting")+", up to "+l.Received.String()),
		e.Plain("applies", flagWord(l.Applies, draw.Unknown)+", up to "+l.Executed.String()),
		e.Plain("applier", e.State(l.State)),
		e.Plain("server says", behind),
		e.Plain("relay logs", draw.Bytes(float64(l.Waiting.Or(0)))+"B"),
		e.Plain("account", e.User(l.User)+map[model.Flag]string{model.On: ", with TLS", model.Off: ", without TLS"}[l.Encrypted]),
	}}
	if l.Retried.V > 0 {
		s.Facts = append(s.Facts, e.Plain("retried", humanize.Count(int(l.Retried.V), "transaction")+", after a deadlock or a lock wait timeout"))
	}
	if l.Filtered {
		s.Facts = append(s.Facts, draw.Fact{Name: "filters", Value: l.Filters, St: e.St.Warn})
	}
	if l.Late.Known {
		s.Facts = slices.Insert(s.Facts, 1, e.Plain("behind", linkAgeText(l)+", by "+l.LateBy.String()))
	}
	if l.Running() && (l.Chain != nil || l.Delayed() > 0) {
		s.Facts = slices.Insert(s.Facts, 1, draw.Fact{Name: "its data", Value: topology.LinkState(e, l), St: c.St, NoTruncate: true})
	}
	for _, f := range []struct {
		name string
		err  model.ReplicationError
	}{{"receive error", l.IOError}, {"apply error", l.SQLError}} {
		if f.err.Code != 0 {
			s.Facts = append(s.Facts, draw.Fact{
				Name: f.name, Value: humanize.Int(f.err.Code) + ": " + e.RedactError(f.err.Text),
				St: e.St.Crit, NoTruncate: true,
			})
		}
	}
	s.Facts = append(s.Facts, linkPosition(e, l)...)
	return s
}

// linkSections describes a server's replication sources and replicas.
func linkSections(e *console.Env, n *nodeRow) []draw.Section {
	var out []draw.Section
	links := n.Links()
	for i := range links {
		out = append(out, sourceSection(e, &links[i]))
	}
	out = append(out, applierSections(e, n)...)
	if replicas := e.Snap.Replicas(n.Node); len(replicas) > 0 {
		s := draw.Section{Title: "Feeds"}
		for _, r := range replicas {
			for i := range r.Links() {
				if l := &r.Links()[i]; e.Snap.SourceOf(l) == n.Node {
					c := e.LinkCondition(l)
					s.Facts = append(s.Facts, draw.Fact{Name: r.Name, Value: c.Symbol + " " + topology.LinkState(e, l), St: c.St})
				}
			}
		}
		s.Facts = append(s.Facts, keptLogs(e, n.Sample))
		out = append(out, s)
	}
	if n.GroupMembership() != nil {
		s := draw.Section{Title: "Group Replication", Detail: "as the server sees it"}
		for _, m := range n.Sample.Slow.Replication.Group {
			s.Facts = append(s.Facts, e.Plain(m.Name(), m.State+" "+m.Role))
		}
		out = append(out, s)
	}
	if s := unwatchedSection(e, n.Node); len(s.Facts) > 0 {
		out = append(out, s)
	}
	return out
}

// linkPosition returns the statements a link failed on and the GTIDs at both ends.
func linkPosition(e *console.Env, l *model.Source) (facts []draw.Fact) {
	for _, does := range l.Failed {
		facts = append(facts, e.Plain("stopped at", e.Query(does)))
	}
	if !l.GTID {
		return facts
	}
	if from := e.Snap.SourceOf(l); from != nil && from.Up() && from.Sample.Slow.Replication != nil && from.Sample.Slow.Replication.Position != "" {
		there := from.Sample.Slow.Replication
		facts = append(facts, e.Plain("GTIDs of source", there.Position+", at "+there.At.Local().Format(time.TimeOnly)))
	}
	return append(facts, e.Plain("GTIDs received", l.GotGTID), e.Plain("GTIDs applied", l.DoneGTID))
}

// keptLogs returns the range of binary logs still available to replicas.
func keptLogs(e *console.Env, s *model.Sample) draw.Fact {
	if s == nil {
		return e.Plain("binary logs", draw.Unknown)
	}
	logs := s.Slow.BinaryLogs
	note, st, ok := readingNote(e, s.Slow.Reading(model.SubjectBinaryLogs))
	if !ok {
		return draw.Fact{Name: "binary logs", Value: note, St: st}
	}
	return e.Plain("binary logs", logs.Oldest+" to "+logs.Newest)
}

// unwatchedSection lists the replicas known only through their source.
func unwatchedSection(e *console.Env, n *model.Node) draw.Section {
	s, unmet := draw.Section{Title: "Other replicas"}, e.Snap.UnseenReplicas(n)
	for _, r := range unmet {
		c := e.Condition(r)
		s.Facts = append(s.Facts, draw.Fact{Name: r.Name, Value: c.String(), St: c.St})
	}
	if rest := e.Snap.Unwatched(n) - len(unmet); rest > 0 {
		s.Facts = append(s.Facts, e.Plain("connected", humanize.Count(rest, "replica")+" not watched here: give galeratop their addresses too"))
		if r := n.Sample.Slow.Registry; r != nil && r.Grant != "" {
			s.Facts = append(s.Facts, e.Plain("to find them", "grant "+r.Grant))
		}
	}
	return s
}

func flagWord(f model.Flag, otherwise string) string {
	switch f {
	case model.On:
		return "yes"
	case model.Off:
		return "no"
	}
	return otherwise
}

// sourcesOf lists a node's replication sources.
func sourcesOf(e *console.Env, n *model.Node) string {
	return strings.Join(e.Snap.SourceNames(n), ", ")
}

// replicates reports whether there is any asynchronous replication.
func replicates(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return len(n.Links()) > 0 })
}

// linkColumns returns the asynchronous replication columns, which are hidden if there is none.
func linkColumns(e *console.Env) []table.Column[nodeRow] {
	replicates := func() bool { return replicates(e.Snap) }
	return []table.Column[nodeRow]{
		{
			Title: "behind", About: "age of the data, from the origin and with delays; > marks a lower bound", Min: 6, Max: 7, Right: true,
			Priority: 1, When: replicates,
			Cell: func(n *nodeRow) (string, draw.Style) {
				switch most := n.OldestLink(); {
				case len(n.Links()) == 0:
					return "", ""
				case !most.Age().Known:
					return draw.Unknown, e.St.Warn
				default:
					_, st := e.Number("", console.Real64(most.Lag()), 60, 600)
					if most.AtLeast() {
						return ">" + topology.Seconds(most.Age()), st
					}
					return topology.Seconds(most.Age()), st
				}
			},
			Compare: console.ByReal(func(n *nodeRow) model.Real { return console.Real64(n.OldestLink().Age()) }), Descending: true,
		},
		{
			Title: "source", About: "its replication source", Min: 6, Max: 20, Priority: 3, When: func() bool { return e.Snap.PlainOnly() && replicates() },
			Cell: func(n *nodeRow) (string, draw.Style) { return sourcesOf(e, n.Node), e.St.Text },
		},
		{
			Title: "position", About: "the last event applied or written: GTIDs, or place in the source's binary log", Min: 8, Max: 24, Priority: 5,
			When: func() bool { return e.Snap.PlainOnly() && replicates() },
			Cell: func(n *nodeRow) (string, draw.Style) {
				links := n.Links()
				switch {
				case n.Sample == nil || n.Sample.Slow.Replication == nil:
					return "", ""
				case len(links) == 0:
					return gtid.Short(n.Sample.Slow.Replication.Position), e.St.Text
				case links[0].GTID:
					return gtid.Short(links[0].DoneGTID), e.St.Text
				}
				return links[0].Executed.String(), e.St.Text
			},
		},
	}
}
