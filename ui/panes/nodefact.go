package panes

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// inspected is a node that has answered at least once, with what is needed to describe it.
type inspected struct {
	*nodeRow
	e *console.Env
}

// factSection is a titled group of facts, which folds as one.
type factSection struct {
	title  string
	facts  []nodeFact
	covers func(inspected) bool // nil: every node
	// reading returns the slow reading that the facts come from; nil if they are polled on every tick.
	reading     func(inspected) *model.Reading
	belowGraphs bool // in a node's details
	columnsOnly bool // not in a node's details
	// absent says how to get the facts if no node has any, and failure why a node has none.
	absent  string
	failure func(inspected) string
}

// nodeFact is one row of the Nodes pane, both side by side and in a node's details.
type nodeFact struct {
	label string
	text  func(inspected) string     // short enough for a column; "" where the fact does not apply
	more  func(inspected) string     // follows text in the details; may be nil
	style func(inspected) draw.Style // nil: plain

	// At most one of key and number is set. With neither, the fact differs by nature and is never marked.
	key    func(inspected) string     // must be equal on all peers; "" if unknown
	number func(inspected) model.Real // must be of the same magnitude on all peers
	noise  float64                    // a smaller distance between numbers means nothing
	format func(model.Real) string
	// followsClients is set for a number that depends on where the clients are, so that the only writer has no peer in it.
	followsClients bool

	graph      *chart // of the same quantity as number
	detailOnly bool
	worthARow  func(inspected) bool // nil: on every node that has it
}

// textFact returns a fact that is shown but not compared.
func textFact(label string, text func(inspected) string) nodeFact {
	return nodeFact{label: label, text: text}
}

// equalFact returns a fact whose value must be the same on all peers. The value is as the server gave it, unabridged.
func equalFact(label string, value func(inspected) string) nodeFact {
	return nodeFact{label: label, text: value, key: value}
}

// countFact returns an integer that must be the same on all peers.
func countFact(label string, value func(*model.Status) model.Num) nodeFact {
	return equalFact(label, func(n inspected) string {
		if v := value(n.Status()); v.Known {
			return draw.Seqno(v)
		}
		return ""
	})
}

// measuredFact returns a quantity that varies from node to node and from second to second.
func measuredFact(label string, format func(model.Real) string, noise float64, value func(inspected) model.Real) nodeFact {
	return nodeFact{label: label, number: value, noise: noise, format: format, text: func(n inspected) string { return format(value(n)) }}
}

// rateFact returns a rate of the last interval.
func rateFact(label string, noise float64, value func(*model.Rates) model.Real) nodeFact {
	return measuredFact(label, draw.Rate, noise, func(n inspected) model.Real { return value(&n.Rates) })
}

// gaugeFact returns a status variable that rises and falls.
func gaugeFact(label string, noise float64, value func(*model.Status) model.Num) nodeFact {
	return measuredFact(label, draw.Rate, noise, func(n inspected) model.Real { return console.Real64(value(n.Status())) })
}

// graphed adds the history of a measured fact. The top of its scale is at least minTop.
func (f nodeFact) graphed(m metrics.Metric, minTop float64) nodeFact {
	f.graph = &chart{name: f.label, metric: m, minTop: minTop, format: f.format, useMax: m == metrics.Paused}
	return f
}

// limits colours a measured fact from these values on; 0 disables one.
func (f nodeFact) limits(warn, crit float64) nodeFact {
	value := f.number
	return f.styled(func(n inspected) draw.Style {
		_, st := n.e.Number("", value(n), warn, crit)
		return st
	})
}

func (f nodeFact) styled(style func(inspected) draw.Style) nodeFact { f.style = style; return f }

func (f nodeFact) ofClients() nodeFact { f.followsClients = true; return f }

// warns colours a fact that only appears when something is amiss.
func (f nodeFact) warns() nodeFact {
	return f.styled(func(n inspected) draw.Style { return n.e.St.Warn })
}

// unit is like followedBy with a fixed text.
func (f nodeFact) unit(text string) nodeFact {
	return f.followedBy(func(inspected) string { return " " + text })
}

func (f nodeFact) followedBy(more func(inspected) string) nodeFact { f.more = more; return f }

// equalIn compares a fact by something other than its text.
func (f nodeFact) equalIn(key func(inspected) string) nodeFact { f.key, f.number = key, nil; return f }

// comparedAs compares a measured fact by another number than the one shown.
func (f nodeFact) comparedAs(number func(inspected) model.Real) nodeFact { f.number = number; return f }

// inDetails keeps a fact out of the columns, where it is too long or says too little.
func (f nodeFact) inDetails() nodeFact { f.detailOnly, f.key, f.number = true, nil, nil; return f }

// where limits a fact to some nodes.
func (f nodeFact) where(applies func(inspected) bool) nodeFact {
	text := f.text
	f.text = func(n inspected) string {
		if !applies(n) {
			return ""
		}
		return text(n)
	}
	if number := f.number; number != nil {
		f.number = func(n inspected) model.Real {
			if !applies(n) {
				return model.Real{}
			}
			return number(n)
		}
	}
	return f
}

// inspect returns the node ready to be described, and whether the section has anything to say about it.
func (s *factSection) inspect(e *console.Env, n *nodeRow) (inspected, bool) {
	in := inspected{n, e}
	return in, n.Sample != nil && (s.covers == nil || s.covers(in))
}

// failed returns why the section's facts could not be read of a node, or "".
func (s *factSection) failed(e *console.Env, n *nodeRow) string {
	if in, covered := s.inspect(e, n); covered && s.failure != nil {
		return s.failure(in)
	}
	return ""
}

// cell returns the fact's text and style. What is not current is dimmed.
func (f *nodeFact) cell(n inspected) (string, draw.Style) {
	switch text := f.text(n); {
	case !n.Up() || text == draw.Unknown:
		return text, n.e.St.Dim
	case f.style != nil:
		return text, f.style(n)
	default:
		return text, n.e.St.Text
	}
}

// inFull returns the fact's text with all that follows it.
func (f *nodeFact) inFull(n inspected) string {
	text := f.text(n)
	if f.more == nil || text == "" || text == draw.Unknown {
		return text
	}
	return text + f.more(n)
}
