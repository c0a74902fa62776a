package ddlimpact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// advise finds a way around the stall of an ALTER.
func (m *migration) advise(ctx context.Context, r *Result, t *table, c *ddl.Change) {
	if r.Index != nil {
		r.Way, r.Advice = NodeByNode, "node by node, while the others take the writes"
		if t.now.Small() && (r.Index.Drop || m.nodes[0].server.HidesIndexes()) {
			r.Way, r.Advice = AtOnce, "at once, or node by node if stored procedures use the table"
		}
		r.Command, _ = shellLine(slices.Concat([]string{"galeratop", "ddl", "--run", "-e", r.Index.SQL()}, m.Target))
		return
	}
	if !c.Rebuilds && len(c.Builds) == 0 {
		return
	}
	command, writer, err := m.toolCommand(ctx, r, t, c)
	if err != nil {
		r.Way = QuietTime
		r.Advice = model.Printable("at a time when writes can wait. pt-online-schema-change is not advised: "+err.Error(), 500)
		return
	}
	r.Way, r.Command = OnlineTool, command
	r.Advice = fmt.Sprintf("copy it in small steps, which needs %s of disk space. ", humanize.Bytes(t.now.DataBytes+t.now.IndexBytes))
	if m.galera {
		r.Advice += "Only " + writer.Name + " was seen to take writes. First make sure that no job writes to the table on another node, " +
			"and that no balancer moves the writers: rows that are deleted there during the copy can come back. "
	}
	r.Advice += "Run this, then again with --execute for --dry-run"
	if len(t.now.Foreign) > 0 {
		r.Advice += ". The tool renames the table's foreign keys"
	}
}

// adviseRun says whether --run takes the advised way. The other ways have a command of their own.
func (r *Result) adviseRun() {
	switch {
	case r.Way != AsItIs && r.Way != QuietTime:
	case !r.definesTables():
		r.Advice += ". Use your own client: --run only creates, alters and renames tables"
	case r.Way == AsItIs:
		r.Advice += ". To run it, add --run"
	default:
		// The forecast is made again before the run, and varies with the load.
		limit := (2 * r.Stall.High).Truncate(time.Second) + time.Second
		r.Advice += ". To run it and accept the stall, add --run --max-stall=" + limit.String()
	}
}

var errNoCommand = errors.New("this statement cannot be passed to it safely")

// shellLine quotes a command. It refuses one that could not be shown as it is.
func shellLine(words []string) (string, error) {
	line := quote.ShellLine(words)
	if model.Printable(line, 0) != line {
		return "", errNoCommand
	}
	return line, nil
}
