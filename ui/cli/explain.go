package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/ui/config"
)

const explainHelp = `explain says why a statement is slow: its plan in words, the index that would cure it or why none can, and whether
the plan differs between nodes. It changes nothing, and does not run the statement.

Servers can run a statement's functions while they plan it. So stored functions, SLEEP, locks, sequences and whatever else
is not known to be harmless get a stand-in, and a view that has them is not planned. Placeholders (? or :name) get the
values of --value, or else typical ones from the tables. The output says so.

The plan is made in a transaction that is rolled back, by the explain account if config.toml has one. To judge an
index, explain reads up to about 10,000 rows or 32 MB of each table. It exits with 0 if there is a plan, and with 3 if
there is none.`

func newExplainCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	q := indexadvice.Question{Typed: true}
	var values []string
	var format string
	c := &cobra.Command{
		Use:     "explain -e STATEMENT [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Say why a statement is slow, and which index would cure it",
		Long:    explainHelp,
		Example: "galeratop explain -D shop -e 'SELECT * FROM orders WHERE user = 7' shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		found, err := advise(ctx, res, sessions, f, q, values)
		if err != nil {
			return &exitError{exitUnknown, err}
		}
		out := explained{Advice: found, Words: found.Lines(), Columns: found.Explanation.Columns, Rows: found.Explanation.Rows}
		for i := range found.Cures {
			run := append([]string{"galeratop", "ddl", "--run", "-e", found.Cures[i].Change.SQL()}, targetArguments(c.Flags())...)
			out.Commands = append(out.Commands, model.Printable(quote.ShellLine(run), 0))
		}
		if format == "json" {
			return json.NewEncoder(std.out).Encode(out)
		}
		_, err = io.WriteString(std.out, out.text())
		return err
	})
	c.SetFlagErrorFunc(unknownOnFlagError)
	connectFlags(c.Flags(), &f)
	c.Flags().StringVarP(&q.Process.Query, "execute", "e", "", "the statement; it is not run")
	c.Flags().StringVarP(&q.Process.DB, "database", "D", "", "its default database")
	c.Flags().StringArrayVar(&values, "value", nil,
		"the value of the next placeholder: a text without quotes, NULL or 0xHEX; repeat it for each")
	c.Flags().BoolVar(&q.RunsCode, "run-functions", false, "send it as it is, though one node may run its functions while it plans")
	formatFlag(c, &format, "text", "text", "json")
	privacyFlag(c.Flags(), &f)
	return c
}

// advise asks the least busy node, and compares the others with it.
func advise(
	ctx context.Context, res *resolver, sessions sessionBuilder, f config.Flags, q indexadvice.Question,
	values []string,
) (*indexadvice.Advice, error) {
	if strings.TrimSpace(q.Process.Query) == "" {
		return nil, usage("name the statement with -e")
	}
	if err := sqlscan.CheckLimits(q.Process.Query); err != nil {
		return nil, err
	}
	if len(values) > 0 {
		var err error
		if q.Process.Query, err = indexadvice.WithValues(q.Process.Query, values); err != nil {
			return nil, fmt.Errorf("--value: %w", err)
		}
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return nil, err
	}
	t.Refresh = 200 * time.Millisecond // discovery takes a few ticks
	col := sessions.session(t, HostsOf(t), readsAll).Collector
	s, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, err
	}
	defer stop()
	s = col.Discover(ctx, s)
	nodes := nodesToSurvey(s)
	if len(nodes) == 0 {
		return nil, cmp.Or(startupError(s, t, false), errors.New("no server answers"))
	}
	// Read-only mode withholds the explain account from other people's texts. Here the alternative has more privileges.
	accounts := *t
	accounts.ReadOnly = false
	inspector := inspect.NewInspector(t.Driver)
	inspector.ExplainDriver = accounts.ExplainDriver()
	q.Node, q.Others = nodes[0], s.Members().Nodes
	found, err := inspector.Advise(ctx, q)
	if err != nil {
		return nil, err
	}
	if found.Explanation.Refused != "" {
		return nil, noPlan(found.Explanation, t.Privacy)
	}
	return found, nil
}

func noPlan(x *model.Explanation, private bool) error {
	parts := []string{"no plan", x.Refused}
	for _, message := range x.ServerMessages {
		if private {
			message = sqltext.MaskLiterals(message)
		}
		parts = append(parts, message)
	}
	if x.Grant != "" {
		parts = append(parts, "the account needs "+x.Grant)
	}
	return errors.New(strings.Join(parts, ": "))
}

// explained is the output of explain.
type explained struct {
	*indexadvice.Advice
	Words    []indexadvice.Line `json:"words"`
	Commands []string           `json:"commands,omitempty"`
	Columns  []string           `json:"explain_columns"`
	Rows     [][]string         `json:"explain_rows"`
}

func (x *explained) text() string {
	const width = 80
	var b strings.Builder
	for _, l := range x.Words {
		b.WriteString(humanize.Hanging(fmt.Sprintf("%-7s", l.Topic), l.Text, width))
	}
	if len(x.Commands) > 0 {
		b.WriteString("\nA plain ALTER stops all writes. To see its price, or to go node by node:\n  " +
			strings.Join(x.Commands, "\n  ") + "\n")
	}
	b.WriteString("\nEXPLAIN on " + x.Node + ", " + x.Explanation.Source + ":\n")
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range append([][]string{x.Columns}, x.Rows...) {
		_, _ = fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	_ = table.Flush() // a Builder does not fail
	return b.String()
}
