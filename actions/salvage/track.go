package salvage

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// restoredMark and the ID of a model.LostWrites are a row of the ledger once nothing of it is left to restore.
const restoredMark = "all-"

// isComplete reports whether restore.sql leaves nothing out. What the rules skip, a person has chosen to do without.
func (p *Plan) isComplete() bool {
	restored, _ := p.Restored()
	return restored > 0 && p.held() == 0 && p.Lost.Missing() == "" && !p.MySQL
}

// markRestored returns the statements that end the warning, to follow the check that all pieces are restored.
func (s *script) markRestored() string {
	if !s.isComplete() {
		return ""
	}
	var statements strings.Builder
	for _, id := range s.Losses {
		fmt.Fprintf(&statements, ";\n  INSERT IGNORE INTO %s VALUES (%s)", s.ledger, quote.Literal(restoredMark+id))
	}
	return statements.String()
}

// Tracker finds out what has become of a cluster's lost writes. It changes only its Store.
type Tracker struct {
	Store  *splitbrain.Store
	Hosts  *inventory.Hosts
	Driver func(address string) (*mysql.Config, error)
}

// Refresh reads the notes of colleagues, and then looks for the mark of a complete restore.
func (t Tracker) Refresh(ctx context.Context, s *model.Snapshot) error {
	members := s.Members().Nodes
	t.Store.AdoptLosses(s, t.Hosts.Notes(ctx, members))
	open := t.Store.OpenLosses(s)
	n := lists.Find(members, func(n *model.Node) bool { return n.Synced() && !s.GivenUp(n.ID) })
	if len(open) == 0 || n == nil {
		return nil
	}
	session, err := db.Dial(ctx, t.Driver, n.Address, model.Num{})
	if err != nil {
		return err
	}
	defer session.Close()
	marks, err := readMarks(ctx, session)
	all := t.Store.Losses(s)
	for _, lost := range open {
		// The nodes of a side have the same writes, and one may have been saved only after the restore was planned.
		covers := func(l model.LostWrites) bool {
			hasAll := l.First != "" && l.First == lost.First && l.Transactions >= lost.Transactions && !lost.Incomplete
			return slices.Contains(marks, restoredMark+l.ID) && (l.ID == lost.ID || hasAll)
		}
		if slices.ContainsFunc(all, covers) {
			lost.End = &model.LossEnd{Outcome: model.LossRestored, By: statefile.Who(), At: time.Now()}
			_ = t.Store.AddLoss(s, lost) // it is stored later, and the ledger can be read again
		}
	}
	return err
}

// readMarks reads the ledgers that the account may see.
func readMarks(ctx context.Context, session *db.Session) (marks []string, err error) {
	const most = 1000
	var schemas []string
	find := "SELECT TABLE_SCHEMA FROM information_schema.TABLES WHERE TABLE_NAME = " + quote.Literal(ledgerTable)
	if err := session.Rows(ctx, find, most, func(r db.Row) { schemas = append(schemas, r.Raw(0)) }); err != nil {
		return nil, err
	}
	for _, schema := range schemas {
		read := "SELECT id FROM " + quote.Name(schema, ledgerTable) + " WHERE id LIKE " + quote.Literal(restoredMark+"%")
		if err := session.Rows(ctx, read, most, func(r db.Row) { marks = append(marks, r.Raw(0)) }); err != nil {
			return marks, err
		}
	}
	return marks, nil
}
