package nodes

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/sqlerrors"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// traceRows show the errors that clients get.
var traceRows = []*nodeRow{{
	id: dialect.TraceAction, name: "Trace errors", title: "Trace the errors that clients get on {node}",
	about: "logs each failed statement for 3 s, with its account", level: actions.LevelYes,
	does: effect.Adjusts, flavours: []model.Flavour{model.FlavourMariaDB},
	statements: []statementSpec{{
		isCommand: true, script: func(*Case) []string { return slices.Concat(dialect.TraceOn, dialect.TraceOff[2:]) },
	}},
	checks: []Check{Answers, notLogging, hasRoom, NotDonor},
	effects: func(c *Case) []string {
		return []string{
			"For 3 s, each statement that fails is written to " + dialect.TracePath(c.node) + ", with its values.",
			"That file is read on the host and removed. Nothing is replicated.",
		}
	},
	unknowns: []string{"The trace may miss clients, since " + dialect.TraceBlind + "."},
	verify:   "The plugin must log no more, and its file must be gone.",
	undo:     "The trace ends by itself.",
	run:      trace,
}}

func notLogging(c *Case) actions.Check {
	const text = "nobody else uses sql_errlog there"
	if dialect.TraceActive(c.node) {
		found := c.node.Name + " logs SQL errors already, to " + dialect.TracePath(c.node)
		return actions.Require(false, text, found).RefusedAs(codeLogging)
	}
	return actions.Require(true, text, "it is not active")
}

// hasRoom keeps the statements from waiting for ever: they write to mysql.plugin.
func hasRoom(c *Case) actions.Check {
	const text = "its disk is not known to be full"
	if slices.ContainsFunc(c.Whole().FullDisks, func(d model.FullDisk) bool { return d.Node == c.node.ID }) {
		return actions.Require(false, text, "the disk of "+c.node.Name+" is full").RefusedAs(codeNoTraceFile)
	}
	return actions.Require(true, text, "")
}

const codeLogging, codeNoTraceFile = "errors-logged", "no-trace-file"

// trace switches the plugin on, reads its file, and removes both.
func trace(ctx context.Context, r *actions.Run, c *Case, l *actions.Link) actions.Outcome {
	if why := whyNotOurs(ctx, l); why != "" {
		return actions.Outcome{Stage: actions.Stopped, Code: codeLogging, Text: humanize.Join(notRun, why)}
	}
	hosts := r.Runner.Hosts()
	file := sqlerrors.Next(ctx, hosts, c.node)
	kept, why := prepareTrace(ctx, hosts, file)
	if why != "" {
		inOneLine := strings.NewReplacer("\n  ", " ", "\n", " ").Replace(dialect.TraceByHand(c.node))
		text := humanize.Join(notRun, why) + " Or " + inOneLine
		return actions.Outcome{Stage: actions.Stopped, Code: codeNoTraceFile, Text: text}
	}
	on := l.Script(ctx, actions.StatementTimeout, dialect.TraceOn)
	if installed := len(on.Ran) == len(dialect.TraceOn); on.Stage == actions.Wrong && !installed {
		on.Text = humanize.Join(on.Text, "If a privilege is missing, galeratop doctor --details prints the grant.")
		return on // if the plugin is there, it is somebody else's
	}
	var found *model.ClientErrors
	out := on
	if on.Stage != actions.Wrong {
		var err error
		if found, err = file.Watch(ctx, r.Stopping()); err != nil {
			out.Stage, out.Text = actions.Wrong, humanize.Join("The file of the trace could not be read.",
				model.Printable(err.Error(), 200))
		}
	}
	out.Ran = slices.Concat(on.Ran, dialect.TraceOff)
	if found != nil {
		hosts.Traces.Put(c.node.ID, found)
		out.Stage, out.Text = actions.Done, traced(found)
	}
	if why := endTrace(ctx, r, c.node, file, kept); why != "" {
		out.Stage, out.Text = actions.Wrong, humanize.Join(out.Text, "The trace could not be ended.", why)
	}
	return out
}

// whyNotOurs keeps the trace and its advice from uninstalling a plugin that the site has installed and switched off.
func whyNotOurs(ctx context.Context, l *actions.Link) (why string) {
	const status = "SELECT PLUGIN_STATUS FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'SQL_ERROR_LOG'"
	ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
	defer cancel()
	err := l.Session.Rows(ctx, status, 1, func(r db.Row) {
		why = "sql_errlog is installed there already. It logs once sql_error_log_rate is 1"
		if r.Raw(0) == "DELETED" {
			why = "sql_errlog is still unloading after an earlier trace, and logs nothing. That ends when the " +
				"connections and appliers that used it have ended. Until then, trace another node"
		}
	})
	if l.DropIfBroken(err) != nil {
		return model.Printable(err.Error(), 200)
	}
	return why
}

// prepareTrace proves that the file can be removed afterwards, unless it was there before: such a file is kept.
func prepareTrace(ctx context.Context, hosts *inventory.Hosts, file sqlerrors.File) (kept bool, why string) {
	if !hosts.Known() {
		return false, "only the host has the file, so add --ssh"
	}
	kept, err := file.Exists(ctx)
	if err == nil && !kept {
		err = file.Remove(ctx)
	}
	if err != nil {
		return false, model.Printable(err.Error(), 200)
	}
	return kept, ""
}

// endTrace returns what went wrong, or "".
func endTrace(ctx context.Context, r *actions.Run, n *model.Node, file sqlerrors.File, keepFile bool) string {
	l, err := r.Link(ctx, n)
	if err != nil {
		return err.Error()
	}
	if off := l.Script(ctx, actions.ApplyTimeout, dialect.TraceOff); off.Stage == actions.Wrong {
		return off.Text
	}
	switch now, err := r.Reread(ctx, n); {
	case err != nil:
		return err.Error()
	case dialect.TraceActive(now):
		return "the plugin still logs"
	case keepFile:
		return ""
	}
	if err := file.Remove(ctx); err != nil {
		return model.Printable(err.Error(), 200)
	}
	return ""
}

// traced quotes nothing: it goes to the audit log.
func traced(found *model.ClientErrors) string {
	span := humanize.Span(found.Span)
	if len(found.List) == 0 {
		return humanize.Join("The trace saw no error in "+span, dialect.TraceBlind)
	}
	return "The trace saw " + humanize.Count(found.Total(), "error") + " in " + span + ", which the finding quotes."
}

// TraceLeft reports whether the last trace of a node in a history has neither ended nor goes on.
func TraceLeft(history *actions.History, n *model.Node, now time.Time) (left bool) {
	const longest = 15 * time.Second // between two entries of a trace that goes on
	for _, r := range history.Runs {
		traced := r.Action == dialect.TraceAction && r.Stage != actions.Stopped.String()
		if traced && len(r.Steps) > 0 && r.Steps[0].RanOn(n.Name, n.Address) {
			left = r.Stage != actions.Done.String() && now.Sub(r.Last) > longest
		}
	}
	return left
}
