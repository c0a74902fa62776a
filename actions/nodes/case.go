package nodes

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// Case is the input of a precondition: one node in a snapshot.
type Case struct {
	*model.Snapshot
	node  *model.Node
	value string
	// before is the node as it was when the plan was first made; nil if there is no plan yet.
	before *model.Node
	// declared holds the words typed to waive preconditions.
	declared []string
	readings []*inventory.Reading // from the hosts of members that may be stopped
	// final is set just before a statement is sent, when everything has been reread.
	final      bool
	members    *lastMembers // read only if final
	log        *logStart    // likewise
	sentAt     time.Time    // when the statement was sent; for verification
	answeredAt time.Time    // when it was answered; likewise
	sentTo     *model.Node  // the node it was sent to; likewise
	// For planning an action at the load balancers: what was asked for, and what they would be told now.
	drain *drainState
	shift *traffic.Shift
	// unquotable is set when a statement needs a name that cannot be quoted.
	unquotable *actions.Refusal
}

// CaseOf returns a Case, so that other packages can reuse these preconditions. declared holds the waiver words typed so
// far.
func CaseOf(s *model.Snapshot, n *model.Node, declared []string) *Case {
	return &Case{Snapshot: s, node: n, declared: declared}
}

// logStart is where the binary logs of a MariaDB server begin.
type logStart struct {
	db.LogStart
	err string // why it could not be read
}

// lastMembers is the membership table of the last Primary Component.
type lastMembers struct {
	rows []model.Member
	err  string // why it could not be read
}

// readLogStart reads where the binary logs of a replica's new source begin.
func readLogStart(ctx context.Context, r *actions.Run, c *Case) *logStart {
	_, to := c.move()
	if to == nil || !to.Up() || to.Sample.Server.Flavour != model.FlavourMariaDB {
		return nil
	}
	l, err := r.Link(ctx, to)
	if err != nil {
		return &logStart{err: err.Error()}
	}
	ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
	defer cancel()
	start, err := l.Session.LogStart(ctx)
	if err = l.DropIfBroken(err); err != nil {
		return &logStart{err: model.Printable(err.Error(), 200)}
	}
	return &logStart{LogStart: start}
}

// readLastMembers reads the membership table of the node's last Primary Component.
func readLastMembers(ctx context.Context, r *actions.Run, n *model.Node) *lastMembers {
	if !db.HasMemberTable(&n.Sample.Server) {
		return nil
	}
	l, err := r.Link(ctx, n)
	if err != nil {
		return &lastMembers{err: err.Error()}
	}
	ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
	defer cancel()
	rows, err := l.Session.LastMembers(ctx)
	if err = l.DropIfBroken(err); err != nil {
		return &lastMembers{err: model.Printable(err.Error(), 200)}
	}
	return &lastMembers{rows: rows}
}
