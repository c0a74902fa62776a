package doctor

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
)

// purpose is the heading of a block of statements to paste. They all replicate, so one node is enough.
type purpose string

const (
	watching  purpose = "To monitor (required)"
	killing   purpose = "To kill queries of other accounts"
	operating purpose = "To operate (settings, desync, bootstrap, shutdown, replication)"
	reporting purpose = "To report and verify (can read all tables, create events and triggers)"
	tracing   purpose = "To trace failing statements (with operate and host access; can install plugins)"
	altering  purpose = "To add indexes (with operate and report; can alter all tables)"
)

// WriteText writes the results for people. Prose is wrapped at width columns; lines to paste are not. Without
// details, what works is counted and what is optional is only named.
func WriteText(w io.Writer, nodes, balancers []Node, width int, details bool) error {
	p := &printer{width: width, details: details}
	p.nodes(nodes)
	for _, b := range balancers {
		p.nodes([]Node{b})
	}
	verdict := "All monitoring requirements are met."
	switch all := slices.Concat(nodes, balancers); {
	case Count(all, Unknown) > 0:
		verdict = `Not everything could be checked: see "unknown" above.`
	case Count(all, Missing) > 0:
		verdict = "Monitoring needs more: see above."
	}
	p.prose("", verdict+" Nothing was changed.")
	more := "--details shows the rest, with the statements to paste."
	if details {
		more = "--format json lists every check, and what each missing grant is for."
	}
	p.prose("", more)
	_, err := io.WriteString(w, p.String())
	return err
}

// shared is something that one or more nodes have in common.
type shared[T any] struct {
	value T
	nodes []string
}

// fold returns each distinct value once, with the nodes that have it.
func fold[T any](nodes []Node, values func(Node) []T) (all []shared[T]) {
	for _, n := range nodes {
		for _, value := range values(n) {
			i := slices.IndexFunc(all, func(s shared[T]) bool { return reflect.DeepEqual(s.value, value) })
			if i < 0 {
				i = len(all)
				all = append(all, shared[T]{value: value})
			}
			all[i].nodes = append(all[i].nodes, n.Name)
		}
	}
	return all
}

// where names the nodes, unless they are all.
func (s shared[T]) where(all []Node) string {
	if len(s.nodes) == len(all) {
		return ""
	}
	return " [" + strings.Join(s.nodes, ", ") + "]"
}

type printer struct {
	strings.Builder
	width   int
	details bool
}

func (p *printer) nodes(nodes []Node) {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name + " (" + n.Address + ")"
	}
	p.prose("", strings.Join(names, ", "))
	if !p.details {
		p.brief(nodes)
		return
	}
	p.working(nodes)
	p.gaps(nodes, Unknown)
	p.gaps(nodes, Missing)
	p.WriteByte('\n')
	p.blocks(nodes, watching, killing, operating, reporting, altering, tracing)
	before := p.Len()
	p.gaps(nodes, Optional)
	if p.Len() > before {
		p.WriteByte('\n')
	}
}

// brief writes in full only what monitoring lacks.
func (p *printer) brief(nodes []Node) {
	if passed := Count(nodes, OK); passed > 0 {
		p.prose(label(string(OK)), humanize.Count(passed, "check"))
	}
	p.gaps(nodes, Unknown)
	p.gaps(nodes, Missing)
	var absent []string
	for _, c := range fold(nodes, Node.checks) {
		if c.value.Status == Optional && c.value.purpose != watching {
			name, _, _ := strings.Cut(c.value.Text, ": ")
			absent = lists.AppendNew(absent, strings.TrimSuffix(name, " ON *.*"))
		}
	}
	if absent != nil {
		p.prose(label(string(Optional)), "lacks "+strings.Join(absent, "; "))
	}
	p.WriteByte('\n')
	p.blocks(nodes, watching)
}

func (n Node) checks() []Check { return n.Checks }

// working folds all that works into a paragraph for each set of nodes.
func (p *printer) working(nodes []Node) {
	var places lists.Groups[string, string]
	for _, c := range fold(nodes, Node.checks) {
		if c.value.Status == OK {
			places.Add(c.where(nodes), strings.TrimSuffix(c.value.Text, " ON *.*"))
		}
	}
	for _, where := range places.Keys {
		var texts []string
		for _, text := range places.Of[where] {
			texts = lists.AppendNew(texts, text) // on old releases, several checks need SUPER
		}
		p.prose(label(string(OK)), where+" "+strings.Join(texts, "; "))
	}
}

// blocks writes the statements by purpose, the least first. Nodes of different versions may need different ones.
func (p *printer) blocks(nodes []Node, headings ...purpose) {
	intro := "Still missing. Paste the blocks that you need on one node, as an administrator."
	for _, heading := range headings {
		for _, block := range fold(nodes, func(n Node) [][]string { return [][]string{n.statements(heading)} }) {
			if len(block.value) == 0 {
				continue
			}
			p.prose("", intro)
			intro = ""
			fmt.Fprintf(&p.Builder, "-- %s%s\n%s\n\n", heading, block.where(nodes), strings.Join(block.value, "\n"))
		}
	}
}

func (n Node) statements(heading purpose) (sql []string) {
	for _, c := range n.Checks {
		if c.purpose != heading {
			continue
		}
		for _, statement := range c.Fix.SQL {
			sql = lists.AppendNew(sql, statement) // before MariaDB 10.5, several checks need SUPER
		}
	}
	return sql
}

// gaps writes the checks of a status that are in no block.
func (p *printer) gaps(nodes []Node, status Status) {
	for _, s := range fold(nodes, Node.checks) {
		c := s.value
		if c.Status != status || c.purpose != "" {
			continue
		}
		p.prose(label(string(status)), s.where(nodes)+" "+c.Text)
		without := c.Without
		if len(without) > 2 && len(c.Fix.Options) > 0 { // where no fix is known, each reason is a clue
			without = []string{without[0], fmt.Sprintf("%s; and %d more", without[1], len(without)-2)}
		}
		name := "  affects"
		for _, one := range without {
			p.prose(label(name), one)
			name = ""
		}
		p.prose(label("  first"), c.Fix.First)
		p.verbatim("  run", c.Fix.SQL)
		p.verbatim("  [mysqld]", c.Fix.Options)
		p.verbatim("  sudoers", c.Fix.Sudoers)
		p.prose(label("  advice"), c.Fix.Advice)
	}
}

func label(name string) string { return fmt.Sprintf("%-11s", name) }

func (p *printer) prose(prefix, text string) {
	if text != "" {
		p.WriteString(humanize.Hanging(prefix, text, p.width))
	}
}

// verbatim labels only the first line, so that the others can be copied as they are.
func (p *printer) verbatim(name string, lines []string) {
	for _, line := range lines {
		p.WriteString(label(name) + line + "\n")
		name = ""
	}
}
