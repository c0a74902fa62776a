// Package headroom is the table of all that a server can run out of: how much it uses of each, what happens at the
// limit, and what to do before.
package headroom

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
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
var Kinds = map[model.Resource]Kind{
	model.Tasks: {
		"threads (TasksMax)", "New clients get error 1135.",
		"Raise TasksMax of its unit, which works at once: systemctl set-property mariadb TasksMax=infinity. " +
			"For a container, raise its limit of pids.",
	},
	model.UserProcesses: {
		"threads (ulimit -u)", "New clients get error 1135.",
		"Raise the limit of the running server with prlimit --nproc, and LimitNPROC of its unit.",
	},
	model.Descriptors: {
		"open files", "It cannot open tables or accept connections.",
		"Raise the limit of the running server with prlimit --nofile, and LimitNOFILE of its unit.",
	},
	model.AddressSpace: {
		"memory (ulimit -v)", "Statements and logins that need memory fail.",
		"Raise the limit of the running server with prlimit --as, and LimitAS of its unit.",
	},
	model.Inodes: {
		"inodes", "It cannot create files, whatever room df shows.",
		"Find the many files with du --inodes. Each schema change that fails leaves a GRA_*.log in the data " +
			"directory of the other nodes; the server does not need those.",
	},
	model.Room: {
		"disk space", "Writes there fail or wait, and the server may exit.",
		"Enlarge the volume, or make room there. Leave the files of InnoDB and Galera alone.",
	},
	model.Directory: {
		"directory", "Statements that need a file there fail.",
		"Create it again, writable by the server's user, and find what removed it.",
	},
	model.Connections: {"connections", "New clients get error 1040.", "Raise max_connections."},
	model.AccountConnections: {
		"connections", "New connections of this account fail.",
		"Check what the account's connections are doing; if all are needed, raise its MAX_USER_CONNECTIONS.",
	},
	model.Prepared: {
		"prepared statements", "Each PREPARE fails with error 1461.",
		"Raise max_prepared_stmt_count, and find the client that does not close its statements.",
	},
	model.AutoIDs: {
		"AUTO_INCREMENT values", "Every insert into the table fails, on all nodes.",
		"Enlarge the column, and those that refer to it. galeratop report prints the statement and its cost.",
	},
}

// Of returns the known limits of a node that answers, the tightest first.
func Of(n *model.Node) []model.ResourceLimit {
	if !n.Up() {
		return nil
	}
	all := slices.Clone(n.Found.HostLimits)
	fromHost := len(all)
	add := func(l model.ResourceLimit) { // the host's own figure is the better one
		known := slices.ContainsFunc(all[:fromHost], func(o model.ResourceLimit) bool { return o.Of == l.Of })
		if l.Most > 0 && !known {
			all = append(all, l)
		}
	}
	for _, l := range slices.Concat(n.Found.Disks, n.Found.ServerLimits, n.Found.IDs, accounts(n)) {
		add(l)
	}
	add(model.ResourceLimit{
		Of: model.Connections, Used: n.Status().ThreadsConnected.V,
		Most: setting(n, "max_connections"),
	})
	for i := range all {
		all[i].WarnsAt = n.Found.Shares[all[i].Of]
	}
	slices.SortStableFunc(all, func(a, b model.ResourceLimit) int { return cmp.Compare(b.Share(), a.Share()) })
	return all
}

func setting(n *model.Node, name string) int64 { return model.ParseNum(n.Setting(name)).V }

// accounts leaves out those with a handful of connections: they are meant to use them up.
func accounts(n *model.Node) (all []model.ResourceLimit) {
	const handful = 5
	own, global := map[string][]model.UserLimit{}, setting(n, "max_user_connections")
	for _, l := range n.Found.AccountLimits {
		own[l.User] = append(own[l.User], l)
	}
	if len(own) == 0 && global <= 0 {
		return nil
	}
	counts, _ := n.ClientsByAccount()
	for _, user := range slices.Sorted(maps.Keys(counts)) {
		if slices.ContainsFunc(n.Found.Limited, func(l model.AccountLimit) bool { return l.User == user }) {
			continue // it is meant to be full
		}
		if own[user] == nil {
			own[user] = []model.UserLimit{{Most: global}}
		}
		var fullest model.ResourceLimit
		for _, a := range own[user] {
			l := model.ResourceLimit{Of: model.AccountConnections, Name: user, Used: counts[user].Connections, Most: a.Most}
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
func What(l *model.ResourceLimit, user func(string) string) string {
	name := Kinds[l.Of].Name
	switch {
	case l.Of == model.AccountConnections:
		return name + " for " + user(l.Name)
	case l.Name != "":
		return name + " in " + l.Name
	case l.In.Path != "":
		return name + " in " + l.In.Variable + " " + l.In.Path
	}
	return name
}

// Left says how much is left, and for how long.
func Left(l *model.ResourceLimit) string {
	amount := model.Amount[int64]
	if l.Of == model.Room || l.Of == model.AddressSpace {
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
