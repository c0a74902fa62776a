package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
)

// mostPeers bounds the nodes that a plan is compared with.
const mostPeers = 8

// Advise says why a statement is slow, and which index would cure it. It gets plans under the rules of Explain, and
// reads a bounded sample of the searched columns. If there is no plan, only the result's Explanation is set. Its
// argument and result are internal to galeratop, and may change.
func (i *Inspector) Advise(ctx context.Context, q indexadvice.Question) (*indexadvice.Advice, error) {
	options := planOptions{json: true, advising: true, typed: q.Typed, runsCode: q.RunsCode, awaits: q.Awaits}
	options.recalls = q.Recalls
	if q.Keeps {
		return &indexadvice.Advice{}, i.keepPlans(ctx, q.Node, q.Process, options)
	}
	first, err := i.planOn(ctx, q.Node, q.Process, options)
	if err != nil {
		return nil, err
	}
	x, examined := first, q.Process.Examined
	if first.rest != "" {
		if q.Process, err = i.withTypicalValues(ctx, q.Node, model.Process{Query: first.rest, DB: first.db}); err != nil {
			first.Refuse(first.Out.Refused + "; no typical values: " + withoutServerText(err).Error())
			return &indexadvice.Advice{Node: q.Node.Name, Explanation: first.Out}, nil
		}
		if x, err = i.planOn(ctx, q.Node, q.Process, options); err != nil {
			return nil, err
		}
	}
	options.json = false
	table, err := i.planOn(ctx, q.Node, q.Process, options)
	if err != nil {
		return nil, err
	}
	out := &indexadvice.Advice{}
	switch {
	case x.Out.Refused == "":
		q.Process = model.Process{Query: overload.OutsideRoutine(x.Text), DB: x.db} // in full
		out = i.conclude(ctx, q, x.rawJSON)
	case table.Out.Refused == "":
		out.Reasons = []indexadvice.Reason{{Code: indexadvice.Unread, Error: "the plan lacks its conditions; check the explain account"}}
	}
	out.Node, out.Explanation, out.Schema, out.Statement = q.Node.Name, table.Out, x.db, first.Out.Statement
	out.OfSelect, out.Grant = first.ofSelect || x.ofSelect, x.lacked
	out.Doubt(examined)
	if first.rest != "" {
		out.Withheld, out.Typical = first.withheld, indexadvice.Placeholders(first.Text) > 0
		table.Out.Statement, table.Out.Source = out.Statement, "with stand-ins or typical values"
		for k, message := range table.Out.ServerMessages { // it may quote a sampled value
			table.Out.ServerMessages[k] = sqltext.MaskLiterals(message)
		}
	}
	return out, nil
}

// withTypicalValues fills the placeholders of a text. The result holds the application's data, and is never shown.
func (i *Inspector) withTypicalValues(ctx context.Context, n *model.Node, p model.Process) (model.Process, error) {
	if indexadvice.Placeholders(p.Query) == 0 {
		return p, nil
	}
	tables, err := i.tables(ctx, n, &p)
	if err != nil {
		return p, err
	}
	p.Query, err = indexadvice.WithTypicalValues(p.Query, p.DB, tables,
		func(t *indexadvice.Table, columns []string) error {
			return i.readData(ctx, n, func(ctx context.Context, s *db.Session) error { return sample(ctx, s, t, columns) })
		})
	return p, err
}

// planOn falls back on the text if the thread moves on meanwhile, as it soon does after a short statement.
func (i *Inspector) planOn(ctx context.Context, n *model.Node, p model.Process, o planOptions) (*Explainer, error) {
	x, err := i.explain(ctx, n.Address, &n.Sample.Server, p, o)
	if err == nil && x.movedOn {
		return i.explain(ctx, n.Address, &n.Sample.Server, model.Process{Query: x.Text, Cut: x.cut, DB: x.db}, o)
	}
	return x, err
}

func (i *Inspector) conclude(ctx context.Context, q indexadvice.Question, json string) *indexadvice.Advice {
	plan, err := indexadvice.ReadPlan(json)
	if err != nil {
		return &indexadvice.Advice{Reasons: []indexadvice.Reason{{Code: indexadvice.Unread, Error: err.Error()}}}
	}
	plan.Server = q.Node.Sample.Server
	tables, unread := i.tables(ctx, q.Node, &q.Process)
	analysis := indexadvice.Analyse(plan, q.Process.Query, q.Process.DB, tables, time.Now())
	if unread == nil {
		unread = i.readData(ctx, q.Node, func(ctx context.Context, s *db.Session) error { return sampleAll(ctx, s, analysis, tables) })
	}
	out := analysis.Advise(i.peers(ctx, q), withoutServerText(unread))
	for _, t := range tables {
		for k := range out.Cures {
			if c := &out.Cures[k]; c.Change.Table == t.Name {
				c.Bytes = ddlimpact.IndexBytes(&catalog.Table{Table: t.Definition, Rows: t.Rows}, c.Change.Index)
				c.Writes = i.writeRate(ctx, q.Node, t.Name)
			}
		}
		t.Sample = indexadvice.Sample{}
	}
	return out
}

// withoutServerText replaces errors that may name accounts or quote data: advice is shown as it is in privacy mode.
func withoutServerText(err error) error {
	own := []error{catalog.ErrDenied, catalog.ErrLocked, catalog.ErrMissing, catalog.ErrView, errEngine}
	if err == nil || slices.ContainsFunc(own, func(known error) bool { return errors.Is(err, known) }) {
		return err
	}
	return errors.New("reading its tables failed, or took too long")
}

// readData runs statements of our own on the application's tables. A monitoring account often may not read those, so
// the explain account is tried next.
func (i *Inspector) readData(ctx context.Context, n *model.Node, read func(context.Context, *db.Session) error) error {
	var failed error
	ctx = pool.Urgent(ctx, true)
	err := i.Session(ctx, n.Address, &n.Sample.Server, func(ctx context.Context, s *db.Session) error {
		failed = read(ctx, s)
		return nil
	})
	if errors.Is(failed, catalog.ErrDenied) && i.ExplainDriver != nil {
		return NewInspector(i.ExplainDriver).readData(ctx, n, read)
	}
	return cmp.Or(err, failed)
}

// tables reads all tables of a statement, or none.
func (i *Inspector) tables(ctx context.Context, n *model.Node, p *model.Process) (all []*indexadvice.Table, err error) {
	err = i.readData(ctx, n, func(ctx context.Context, s *db.Session) error {
		for _, name := range indexadvice.TablesOf(p.Query, p.DB) {
			t, err := catalog.Read(ctx, s, name)
			if err != nil {
				all = nil
				return fmt.Errorf("%s: %w", name, err)
			}
			all = append(all, &indexadvice.Table{
				Name: name, Rows: t.Rows, Bytes: t.DataBytes + t.IndexBytes, Indexes: t.Indexes, Definition: t.Table,
				Analysed: catalog.AnalysedRows(ctx, s, name),
			})
		}
		return nil
	})
	return all, err
}

// peers asks the other nodes at once. What one does not tell stays nil, and is reported as not compared.
func (i *Inspector) peers(ctx context.Context, q indexadvice.Question) []indexadvice.Peer {
	others := slices.DeleteFunc(slices.Clone(q.Others), func(n *model.Node) bool { return n.ID == q.Node.ID })
	peers := make([]indexadvice.Peer, min(len(others), mostPeers))
	var wg safe.Group
	for k, n := range others[:len(peers)] {
		peers[k].Node = n.Name
		if !n.Up() {
			continue
		}
		wg.Go(func() {
			x, err := i.planOn(ctx, n, q.Process, planOptions{json: true, advising: true, typed: q.Typed})
			if err == nil {
				peers[k].Plan, _ = indexadvice.ReadPlan(x.rawJSON)
				peers[k].Tables, _ = i.tables(ctx, n, &q.Process)
			}
		})
	}
	wg.Wait()
	return peers
}

// writeCounters count the rows written to a table. The first that has a row is used.
var writeCounters = []string{
	"SELECT COUNT_WRITE FROM performance_schema.table_io_waits_summary_by_table" +
		" WHERE COUNT_STAR <> 0 AND OBJECT_SCHEMA = %s AND OBJECT_NAME = %s",
	"SELECT ROWS_CHANGED FROM information_schema.TABLE_STATISTICS" +
		" WHERE @@userstat AND TABLE_SCHEMA = %s AND TABLE_NAME = %s",
}

// writeRate watches a table for a second. Any failure leaves the rate unknown.
func (i *Inspector) writeRate(ctx context.Context, n *model.Node, name ddl.Name) (rate model.Real) {
	_ = i.Session(ctx, n.Address, &n.Sample.Server, func(ctx context.Context, s *db.Session) error {
		count := func() (rows model.Num) {
			for k := 0; k < len(writeCounters) && !rows.Known; k++ {
				sql := fmt.Sprintf(writeCounters[k], quote.Literal(name.Schema), quote.Literal(name.Table))
				_ = s.Each(ctx, sql, 1, func(r db.Row) { rows = r.Num(0) })
			}
			return rows
		}
		before, began := count(), time.Now()
		if !before.Known {
			return nil
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
		if after := count(); after.Known && after.V >= before.V {
			rate = model.R(float64(after.V-before.V) / time.Since(began).Seconds())
		}
		return nil
	})
	return rate
}
