package gather

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Plans adds an EXPLAIN plan and index advice to each query that is running in the snapshot. A digest has no literals and cannot be
// explained. Nobody has asked for these plans, so a server that EXPLAIN can crash gets none, not even for comparison.
func Plans(ctx context.Context, by *inspect.Inspector, s *model.Snapshot, queries []servers.Query) {
	asked := map[int]bool{}
	fragile := func(n *model.Node) bool { return n.Up() && dialect.CrashesInExplain(&n.Sample.Server) }
	others := slices.DeleteFunc(slices.Clone(s.Members().Nodes), fragile)
	for _, n := range s.Nodes {
		if !n.Up() || fragile(n) {
			continue
		}
		for _, p := range n.Sample.Processes.Rows {
			text := sqltext.Normalise(p.Query)
			i := slices.IndexFunc(queries, func(q servers.Query) bool { return q.Text == text && q.Schema == p.DB })
			if i < 0 || asked[i] {
				continue
			}
			asked[i] = true
			found, err := by.Advise(ctx, indexadvice.Question{Node: n, Others: others, Process: p})
			if err != nil {
				continue
			}
			queries[i].Plan = steps(found.Explanation)
			for _, l := range found.Lines() {
				queries[i].Advice = append(queries[i].Advice, string(l.Topic)+": "+l.Text)
			}
		}
	}
}

// steps renders only the plan columns that cannot contain client data.
func steps(x *model.Explanation) (out []string) {
	for _, row := range x.Rows {
		var cells []string
		for i, name := range x.Columns {
			if i < len(row) && row[i] != "" && slices.Contains([]string{"table", "type", "key", "rows"}, name) {
				cells = append(cells, name+" "+row[i])
			}
		}
		if cells != nil {
			out = append(out, strings.Join(cells, ", "))
		}
	}
	return out
}
