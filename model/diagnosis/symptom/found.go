package symptom

import (
	"net"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/mark"
)

// foundRules say what the checks that follow a symptom have found. They rank above the symptoms.
var foundRules = []rule.Rule{
	{
		ID: "limit-reached", Level: model.LevelWarning, Kind: model.KindFault, Clear: 3,
		Source: "proc(5), cgroups(7), statfs(2)", Find: eachFound(describeLimits), Label: "at a limit",
		Reads: []string{"reached-limits"},
	},
	{
		ID: "start-fails", Level: model.LevelWarning, Kind: model.KindFault,
		Source: "galeratop preflight", Find: eachFound(describeStart), Label: "cannot join",
		Reads:  []string{"failed-start"},
		Covers: []string{"join-fails"},
	},
	{
		ID: "port-blocked", Level: model.LevelWarning, Kind: model.KindFault,
		Source: "a login from the node's own host", Find: eachFound(describePort), Label: "port blocked",
		Reads:  []string{"port"},
		Covers: []string{"silent"},
	},
	{
		ID: "trace-left", Level: model.LevelWarning, Kind: model.KindStanding,
		Source: "the audit log", Find: eachFound(describeTraceLeft),
		Reads: []string{"trace-left"},
	},
}

// eachFound makes a rule of a function that returns a finding without a title for a node that has none.
func eachFound(describe func(*model.Node) model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) (found []model.Finding) {
		for _, n := range v.Servers() {
			if f := describe(n); f.Title != "" {
				f.About, f.Nodes = n.ID, []string{n.ID}
				found = append(found, f)
			}
		}
		return found
	}
}

func describeLimits(n *model.Node) (f model.Finding) {
	states := make([]string, 0, len(n.Found.Limits))
	for _, l := range n.Found.Limits {
		state, use := "is at its limit of "+headroom.What(&l, mark.User), headroom.Left(&l)
		if l.Of == model.Directory {
			state, use = "has lost a directory", l.In.Variable+" "+l.In.Path+" does not exist"
		}
		if l.Of == model.Room {
			files, do := rule.TraceSpace(n, l.Largest)
			f.Evidence, f.Do = append(f.Evidence, files...), append(f.Do, do...)
		}
		kind := headroom.Kinds[l.Of]
		states, f.Why = append(states, state+": "+use), strings.TrimSpace(f.Why+" "+kind.AtLimit)
		f.Evidence, f.Do = append(f.Evidence, rule.Reported(n, "on its host", use)), append(f.Do, kind.Do)
	}
	if len(states) > 0 {
		f.Title = n.Name + " " + strings.Join(states, ", and ")
	}
	return f
}

func describeStart(n *model.Node) model.Finding {
	start := n.Found.Start
	if start == nil || !n.Absent() {
		return model.Finding{}
	}
	return model.Finding{
		Title: n.Name + " failed to join, and would again: " + start.Text, Do: start.Do,
		Why:      "Starting it again does not help until this is fixed.",
		Evidence: []model.Evidence{rule.Reported(n, "preflight", start.Text)},
	}
}

func describePort(n *model.Node) model.Finding {
	if n.Found.Port == model.PortUnknown || n.Up() {
		return model.Finding{}
	}
	_, port, _ := net.SplitHostPort(n.Address)
	f := model.Finding{
		Title:    n.Name + " answers on its own host, but not from here: a firewall or the network blocks port " + port,
		Why:      "The server works and is a member. Clients that take the same way cannot open new connections.",
		Evidence: []model.Evidence{rule.Reported(n, "login from its host", "answered")},
	}
	look := "Look at the firewall of its host (nft list ruleset, iptables -S), and at those on the way."
	if n.Found.Port == model.PortLoopback {
		f.Title = n.Name + " answers only at 127.0.0.1 on its own host: bind_address or a firewall closes port " + port
		look = "Look at bind_address (ss -ltn shows it), and at the firewall of its host."
	}
	step.Set(&f, step.Harmless(look, "Do not restart it: that would cut the clients that work."))
	return f
}

func describeTraceLeft(n *model.Node) model.Finding {
	if !n.Found.TraceLeft || !dialect.TraceActive(n) {
		return model.Finding{}
	}
	return model.Finding{
		Title:    n.Name + " still logs SQL errors: a trace was interrupted",
		Why:      "Each statement that fails is written to disk with its values, also after a restart.",
		Evidence: []model.Evidence{rule.Reported(n, "sql_error_log_rate", n.Setting("sql_error_log_rate"))},
		Do: []string{
			"In one session on " + n.Name + ": " + strings.Join(dialect.TraceOff, "; "),
			"Remove " + dialect.TracePath(n) + "*.",
		},
	}
}
