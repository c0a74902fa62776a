package kill

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threadfilter"
)

//
// Look makes a Survey, which has the plans of kills. A Job measures the service of the other clients during any step
// against a survey's load, and StatusOf tells how that goes.

// Selector says which threads may be killed. Unless a person has typed a Filter, one is built from the other fields.
type Selector struct {
	Filter *threadfilter.Filter

	User  string
	Form  string // the normal form of a whole statement
	Table string // if set, all slow SELECTs on this table take the place of Form
	Idle  bool   // connections that are idle and have changed nothing take the place of Form
	Host  string // the client host of the idle connections; Look finds the one that leaks
	// IdleFor and IdleForAll are those of the finding's model.Blame.
	IdleFor, IdleForAll time.Duration

	// Holders takes only the copies of Form that lock many rows, and rolls their transactions back.
	Holders bool
	// Broad also takes what is spared at first: the copies inside a transaction, or the idle connections of all hosts.
	Broad bool

	// Nodes are the IDs of those on which the load was seen. One member stands for its whole cluster.
	Nodes []string
	// Together lets Look set Table, if the load is spread over several statements.
	Together bool
}

// LeastSlow spares the lookups by key among the SELECTs on a table.
const LeastSlow = 20 * time.Millisecond

// expression returns the selector in the filter language.
func (s *Selector) expression() string {
	user := "user=" + threadfilter.Quote(s.User)
	switch {
	case s.Filter != nil:
		return s.Filter.String()
	case s.Idle && s.Host != "" && !s.Broad:
		return user + " command=Sleep host:" + threadfilter.Quote("^"+regexp.QuoteMeta(s.Host)+`(:\d+)?$`)
	case s.Idle:
		return user + " command=Sleep"
	case s.Table != "":
		reads := " shape:" + threadfilter.Quote(overload.Selects.String()) + " !shape:" +
			threadfilter.Quote(overload.Locks.String())
		return user + " table=" + threadfilter.Quote(s.Table) + reads
	}
	return user + " shape=" + threadfilter.Quote(s.Form)
}

// Same reports whether two selectors match the same threads.
func (s *Selector) Same(other *Selector) bool { return s.expression() == other.expression() }

// Includes reports whether the selector covers what a hint means.
func (s *Selector) Includes(hint *Selector) bool {
	switch {
	case s.Idle != hint.Idle, s.Holders != hint.Holders, s.User != cmp.Or(hint.User, s.User):
		return false
	case s.Idle:
		return s.Broad || hint.Host == "" || hint.Host == s.Host
	case s.Table != "":
		return s.Table == cmp.Or(hint.Table, overload.Table(hint.Form))
	}
	return hint.Table == "" && rule.SameForm(s.Form, hint.Form)
}

// Digest stands for the selector in the audit log, which has no text of clients.
func (s *Selector) Digest() string {
	text := s.expression()
	if s.Filter == nil && s.Table == "" {
		text = s.Form
	}
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(text)))
}

// NodesIn returns where the selector applies now. A storm follows its balancer to any member.
func (s *Selector) NodesIn(in *model.Snapshot) []*model.Node {
	members := in.Members()
	isMember := func(n *model.Node) bool { return !n.WithoutGalera() && members.Node(n.ID) != nil }
	wholeCluster := slices.ContainsFunc(s.Busy(in), isMember)
	return model.NodesWhere(in.Nodes, func(n *model.Node) bool {
		return n.Sample != nil && (slices.Contains(s.Nodes, n.ID) || (wholeCluster && isMember(n)))
	})
}

// Busy returns the nodes on which the load was seen.
func (s *Selector) Busy(in *model.Snapshot) []*model.Node {
	return model.NodesWhere(in.Nodes, func(n *model.Node) bool {
		return n.Sample != nil && slices.Contains(s.Nodes, n.ID)
	})
}
