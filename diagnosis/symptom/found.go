package symptom

import (
	"fmt"
	"net"
	"strings"

	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/logs/sqlerrors/plugin"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// foundRules say what the checks that follow a symptom have found. They rank above the symptoms.
var foundRules = []rule.Rule{
	{
		ID: "limit-reached", Level: model.LevelWarning, Kind: model.KindFault, Clear: 3,
		Source: "proc(5), cgroups(7), statfs(2)", Find: eachFound(describeLimits), Label: "at a limit",
	},
	{
		ID: "start-fails", Level: model.LevelWarning, Kind: model.KindFault,
		Source: "galeratop preflight", Find: eachFound(describeStart), Label: "cannot join",
		Covers: []string{"join-fails"},
	},
	{
		ID: "port-blocked", Level: model.LevelWarning, Kind: model.KindFault,
		Source: "a login from the node's own host", Find: eachFound(describePort), Label: "port blocked",
		Covers: []string{"silent"},
	},
	{
		ID: "trace-left", Level: model.LevelWarning, Kind: model.KindStanding,
		Source: "the audit log", Find: eachFound(describeTraceLeft),
	},
}

// eachFound makes a rule of a function that returns a finding without a title for a node that has none.
func eachFound(describe func(*model.Node) model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) (found []model.Finding) {
		for _, n := range servers(v) {
			if f := describe(n); f.Title != "" {
				f.About, f.Nodes = n.ID, []string{n.ID}
				found = append(found, f)
			}
		}
		return found
	}
}

// resources has the words for each resource.
var resources = map[clue.Resource]struct{ state, unit, why, do string }{
	clue.Tasks: {
		"is at its limit of threads", "tasks of its cgroup", "New clients get error 1135.",
		"Raise TasksMax of its unit, which works at once: systemctl set-property mariadb TasksMax=infinity. " +
			"For a container, raise its limit of pids.",
	},
	clue.Processes: {
		"is at its limit of threads", "processes (ulimit -u)", "New clients get error 1135.",
		"Raise the limit of the running server with prlimit --nproc, and LimitNPROC of its unit.",
	},
	clue.Descriptors: {
		"is at its limit of open files", "descriptors", "It cannot open tables or accept connections.",
		"Raise the limit of the running server with prlimit --nofile, and LimitNOFILE of its unit.",
	},
	clue.AddressSpace: {
		"is at its limit of memory", "of address space (ulimit -v)", "Statements and logins that need memory fail.",
		"Raise the limit of the running server with prlimit --as, and LimitAS of its unit.",
	},
	clue.Inodes: {
		"has no inodes left", "inodes", "It cannot create files, whatever room df shows.",
		"Find the many files with du --inodes. Each schema change that fails leaves a GRA_*.log in the data " +
			"directory of the other nodes; the server does not need those.",
	},
	clue.Room: {"has no room left", "", "What has to write there fails or waits.", "Make room there."},
	clue.Directory: {
		"has lost a directory", "", "Statements that need a file there fail.",
		"Create it again, writable by the server's user, and find what removed it.",
	},
}

func describeLimits(n *model.Node) (f model.Finding) {
	states := make([]string, 0, len(n.Found.Limits))
	for _, l := range n.Found.Limits {
		words := resources[l.Of]
		state, use := words.state, fmt.Sprintf("%d of %d %s", l.Used, l.Most, words.unit)
		if l.Of == clue.Room || l.Of == clue.AddressSpace {
			use = strings.TrimSpace(phrase.Bytes(l.Used) + " of " + phrase.Bytes(l.Most) + " " + words.unit)
		}
		place := l.In.Variable + " " + l.In.Path
		switch {
		case l.Of == clue.Directory:
			state, use = state+": "+place+" does not exist", place+" does not exist"
		case l.In.Path != "":
			state += " in its " + place
		default:
			state += ": " + use
		}
		states, f.Why = append(states, state), strings.TrimSpace(f.Why+" "+words.why)
		f.Evidence, f.Do = append(f.Evidence, rule.Reported(n, "on its host", use)), append(f.Do, words.do)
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
	if n.Found.Port == clue.PortUnknown || n.Up() {
		return model.Finding{}
	}
	_, port, _ := net.SplitHostPort(n.Address)
	f := model.Finding{
		Title:    n.Name + " answers on its own host, but not from here: a firewall or the network blocks port " + port,
		Why:      "The server works and is a member. Clients that take the same way cannot open new connections.",
		Evidence: []model.Evidence{rule.Reported(n, "login from its host", "answered")},
	}
	look := "Look at the firewall of its host (nft list ruleset, iptables -S), and at those on the way."
	if n.Found.Port == clue.PortLoopback {
		f.Title = n.Name + " answers only at 127.0.0.1 on its own host: bind_address or a firewall closes port " + port
		look = "Look at bind_address (ss -ltn shows it), and at the firewall of its host."
	}
	step.Set(&f, step.Harmless(look, "Do not restart it: that would cut the clients that work."))
	return f
}

func describeTraceLeft(n *model.Node) model.Finding {
	if !n.Found.TraceLeft || !plugin.Active(n) {
		return model.Finding{}
	}
	return model.Finding{
		Title:    n.Name + " still logs SQL errors: a trace was interrupted",
		Why:      "Each statement that fails is written to disk with its values, also after a restart.",
		Evidence: []model.Evidence{rule.Reported(n, "sql_error_log_rate", n.Setting("sql_error_log_rate"))},
		Do: []string{
			"In one session on " + n.Name + ": " + strings.Join(plugin.Off, "; "),
			"Remove " + plugin.Path(n) + "*.",
		},
	}
}
