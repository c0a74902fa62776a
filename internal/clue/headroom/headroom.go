// Package headroom is the table of all that a server can run out of: how much it uses of each, what happens at the
// limit, and what to do before.
package headroom

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
)

// Rule is the ID of the rule that warns of them.
const Rule = "running-out"

// Kind describes a resource.
type Kind struct {
	Name        string
	AtLimit, Do string
}

// Kinds has each resource.
var Kinds = map[clue.Resource]Kind{
	clue.Tasks: {
		"threads (TasksMax)", "New clients get error 1135.",
		"Raise TasksMax of its unit, which works at once: systemctl set-property mariadb TasksMax=infinity. " +
			"For a container, raise its limit of pids.",
	},
	clue.Processes: {
		"threads (ulimit -u)", "New clients get error 1135.",
		"Raise the limit of the running server with prlimit --nproc, and LimitNPROC of its unit.",
	},
	clue.Descriptors: {
		"open files", "It cannot open tables or accept connections.",
		"Raise the limit of the running server with prlimit --nofile, and LimitNOFILE of its unit.",
	},
	clue.AddressSpace: {
		"memory (ulimit -v)", "Statements and logins that need memory fail.",
		"Raise the limit of the running server with prlimit --as, and LimitAS of its unit.",
	},
	clue.Inodes: {
		"inodes", "It cannot create files, whatever room df shows.",
		"Find the many files with du --inodes. Each schema change that fails leaves a GRA_*.log in the data " +
			"directory of the other nodes; the server does not need those.",
	},
	clue.Room: {
		"disk space", "Writes there fail or wait, and the server may exit.",
		"Enlarge the volume, or make room there. Leave the files of InnoDB and Galera alone.",
	},
	clue.Directory: {
		"directory", "Statements that need a file there fail.",
		"Create it again, writable by the server's user, and find what removed it.",
	},
	clue.Connections: {"connections", "New clients get error 1040.", "Raise max_connections."},
	clue.AccountConnections: {
		"connections", "New connections of this account fail.",
		"Check what the account's connections are doing; if all are needed, raise its MAX_USER_CONNECTIONS.",
	},
	clue.Prepared: {
		"prepared statements", "Each PREPARE fails with error 1461.",
		"Raise max_prepared_stmt_count, and find the client that does not close its statements.",
	},
	clue.IDs: {
		"AUTO_INCREMENT values", "Every insert into the table fails, on all nodes.",
		"Enlarge the column, and those that refer to it. galeratop report prints the statement and its cost.",
	},
}

// Of returns the known limits of a node that answers, the tightest first.
func Of(n *model.Node) []clue.Limit {
	if !n.Up() {
		return nil
	}
	all := slices.Clone(n.Found.HostLimits)
	fromHost := len(all)
	add := func(l clue.Limit) { // the host's own figure is the better one
		known := slices.ContainsFunc(all[:fromHost], func(o clue.Limit) bool { return o.Of == l.Of })
		if l.Most > 0 && !known {
			all = append(all, l)
		}
	}
	for _, l := range slices.Concat(n.Found.Disks, n.Found.ServerLimits, n.Found.IDs, accounts(n)) {
		add(l)
	}
	add(clue.Limit{Of: clue.Connections, Used: n.Status().ThreadsConnected.V, Most: setting(n, "max_connections")})
	for i := range all {
		all[i].WarnsAt = n.Found.Shares[all[i].Of]
	}
	slices.SortStableFunc(all, func(a, b clue.Limit) int { return cmp.Compare(b.Share(), a.Share()) })
	return all
}

func setting(n *model.Node, name string) int64 { return model.ParseNum(n.Setting(name)).V }

// accounts leaves out those with a handful of connections: they are meant to use them up.
func accounts(n *model.Node) (all []clue.Limit) {
	const handful = 5
	own, global := map[string][]clue.UserLimit{}, setting(n, "max_user_connections")
	for _, l := range n.Found.AccountLimits {
		own[l.User] = append(own[l.User], l)
	}
	if len(own) == 0 && global <= 0 {
		return nil
	}
	counts, _ := lookup.ByAccount(n)
	for _, user := range slices.Sorted(maps.Keys(counts)) {
		if slices.ContainsFunc(n.Found.Limited, func(l clue.AccountLimit) bool { return l.User == user }) {
			continue // it is meant to be full
		}
		if own[user] == nil {
			own[user] = []clue.UserLimit{{Most: global}}
		}
		var fullest clue.Limit
		for _, a := range own[user] {
			l := clue.Limit{Of: clue.AccountConnections, Name: user, Used: counts[user].Connections, Most: a.Most}
			if a.Used != nil {
				l.Used = min(l.Used, *a.Used)
			}
			if l.Most > handful && (fullest.Most == 0 || l.Share() > fullest.Share()) {
				fullest = l
			}
		}
		if fullest.Most > 0 {
			all = append(all, fullest)
		}
	}
	return all
}

// What names the resource of a limit. user returns how to show the name of an account.
func What(l *clue.Limit, user func(string) string) string {
	name := Kinds[l.Of].Name
	switch {
	case l.Of == clue.AccountConnections:
		return name + " for " + user(l.Name)
	case l.Name != "":
		return name + " in " + l.Name
	case l.In.Path != "":
		return name + " in " + l.In.Variable + " " + l.In.Path
	}
	return name
}

// Left says how much is left, and for how long.
func Left(l *clue.Limit) string {
	amount := clue.Amount[int64]
	if l.Of == clue.Room || l.Of == clue.AddressSpace {
		amount = humanize.Bytes
	}
	text := amount(max(l.Most-l.Used, 0)) + " of " + amount(l.Most) + " left"
	if left, known := l.TimeLeft(); known {
		text += ", enough for about " + humanize.Roughly(left)
	}
	return text
}

// QueryLog is the general log or the slow log.
type QueryLog struct {
	Switch string // the variable that turns it on
	File   string // an absolute path
}

// QueryLogs returns those that a node writes to a file. The server never rotates them.
func QueryLogs(n *model.Node) (logs []QueryLog) {
	for _, name := range []string{"general_log", "slow_query_log"} {
		file := n.Setting(name + "_file")
		if !path.IsAbs(file) {
			file = path.Join(n.Setting("datadir"), file)
		}
		toFile := strings.Contains(n.Setting("log_output"), "FILE") && !strings.HasPrefix(file, "/dev/")
		if toFile && model.ParseFlag(n.Setting(name)) == model.On {
			logs = append(logs, QueryLog{name, file})
		}
	}
	return logs
}
