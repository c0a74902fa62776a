package faults

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// A fault is something that goes wrong on one node. The grid knows nothing of the rules.
type fault struct {
	name   string
	inject func(r *staging, n *cluster.Node)
	place  place
	// causes are the claims that name it, and effects those that are true of its node but do not say why.
	causes, effects []string
	spreads         bool // its claims are true of every node
	recurs          bool // clients suffer from it even if the check falls between two bad moments
}

type place uint8

const (
	anywhere place = iota
	onWriter
	besideWriter
)

var volumeNames = []string{"binlog", "redo", "gcache", "data", "querylog"}

func claims(all ...any) (ids []string) {
	for _, id := range all {
		ids = append(ids, fmt.Sprint(id))
	}
	return ids
}

func volumeFaults() (all []fault) {
	disk := claims(model.CauseVolume, model.CauseDisk)
	for _, name := range volumeNames {
		all = append(all, fault{name: name + " hangs", causes: disk, inject: func(r *staging, n *cluster.Node) {
			v := r.volumes[n.Name+name]
			if err := v.Freeze(r.Context()); err != nil { // another fault has frozen it
				r.Log(err)
				return
			}
			r.undo(func() error { return v.Thaw(context.Background()) })
		}})
	}
	for _, name := range volumeNames[:2] { // the others are written in the background
		all = append(all, fault{name: name + " crawls", causes: disk, inject: func(r *staging, n *cluster.Node) {
			must(r.T, r.volumes[n.Name+name].Limit(4))
			r.undo(func() error { return r.volumes[n.Name+name].Limit(0) })
		}})
	}
	return append(all, fault{name: "binlog fills", causes: claims(model.CauseDiskFull), inject: func(r *staging, n *cluster.Node) {
		must(r.T, r.volumes[n.Name+"binlog"].Fill())
		r.undo(r.volumes[n.Name+"binlog"].Empty)
	}})
}

// gone are the claims that a member is missing or out of reach.
var gone = claims(model.CauseSilent, "silent", "partition", "not-joined", "no-member", "unreadable", "disconnected", "evicted", "zombie")

// grid returns all faults.
func grid() []fault { return slices.Concat(volumeFaults(), otherFaults, unsteadyFaults, sharedFaults) }

var paused = append(claims("commits-stalled"), gone...)

// unsteadyFaults come and go, or have just ended.
var unsteadyFaults = []fault{
	{
		name: "the process pauses again and again", causes: paused, place: besideWriter, recurs: true,
		inject: func(r *staging, n *cluster.Node) {
			r.clients.Go(func() {
				for ; r.ctx.Err() == nil; time.Sleep(4 * time.Second) {
					freezeBriefly(n)
				}
			})
		},
	},
	{
		name: "a table is locked again and again", place: onWriter, recurs: true, causes: holds("", anywhere).causes,
		inject: func(r *staging, n *cluster.Node) {
			r.repeat(n, 1, time.Second, "LOCK TABLES orders WRITE; DO SLEEP(7); UNLOCK TABLES")
		},
	},
	{name: "the process has paused once", causes: paused, inject: func(_ *staging, n *cluster.Node) { freezeBriefly(n) }},
	{name: "a lock has just ended", inject: func(r *staging, n *cluster.Node) {
		r.send(n, "LOCK TABLES shop.orders WRITE", "DO SLEEP(5)")
	}},
}

func freezeBriefly(n *cluster.Node) {
	_ = n.Hang() // it may be down
	time.Sleep(2500 * time.Millisecond)
	_ = n.Resume()
}

// sharedFaults hit several nodes, or come from the load.
var sharedFaults = []fault{
	onOthers("redo crawls", true),
	onOthers("binlog hangs", false),
	{
		name: "a batch job", causes: claims(model.CauseLarge), place: onWriter, spreads: true,
		effects: append(claims(model.CauseRedo, model.CauseSurge, "huge-transaction"), busy...),
		inject:  func(r *staging, n *cluster.Node) { r.repeat(n, 1, 0, "UPDATE wide SET v = v + 1 WHERE id <= 30000") },
	},
	{
		name: "a backup waits behind a batch", place: onWriter, causes: holds("", anywhere).causes,
		effects: claims("long-transaction"),
		inject: func(r *staging, n *cluster.Node) {
			r.hold(n, "UPDATE shop.wide SET v = SLEEP(100) WHERE id = 1")
			r.hold(n, "DO SLEEP(1)", "FLUSH TABLES WITH READ LOCK")
		},
	},
}

// onOthers has a fault of a volume hit all nodes but the writer, or that too.
func onOthers(name string, writerToo bool) fault {
	one := faultNamed(volumeFaults(), name)
	all := fault{name: name + " on several nodes", causes: one.causes, place: onWriter, spreads: true}
	all.inject = func(r *staging, writer *cluster.Node) {
		for _, n := range r.c.Nodes() {
			if n.Running() && (writerToo || n != writer) {
				one.inject(r, n)
			}
		}
	}
	return all
}

func faultNamed(all []fault, name string) fault {
	return all[slices.IndexFunc(all, func(f fault) bool { return f.name == name })]
}

var otherFaults = []fault{
	{name: "notify_cmd hangs", causes: claims(model.CauseHook), inject: func(r *staging, n *cluster.Node) {
		flag := r.hook + "." + n.Name
		must(r.T, os.WriteFile(flag, nil, 0o644))
		r.undo(func() error { return os.Remove(flag) })
		ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second) // a member that hangs may keep it waiting
		defer cancel()
		if guest, _ := r.c.Garbd(ctx); guest != nil { // the hook is told of each new member
			r.undo(func() error { guest.Crash(); return nil })
		}
	}},
	{name: "the process is stopped", causes: gone, place: besideWriter, inject: func(r *staging, n *cluster.Node) {
		must(r.T, n.Hang())
		r.undo(n.Resume)
	}},
	{name: "the group's port is cut", causes: gone, inject: func(r *staging, n *cluster.Node) {
		must(r.T, n.Isolate(r.Context()))
		r.undo(func() error { return n.Heal(context.Background()) })
	}},
	{name: "the clients' port is cut", causes: gone, place: besideWriter, inject: func(r *staging, n *cluster.Node) {
		must(r.T, n.RejectPorts(r.Context(), "13306"))
		r.undo(func() error { return n.RestorePackets(context.Background()) })
	}},
	{
		name: "the group's port is slow", spreads: true, effects: append(claims("flapping"), gone...),
		causes: claims(model.CauseNetwork, "latency", "delayed", "send-queue"),
		inject: func(r *staging, n *cluster.Node) {
			must(r.T, n.DropPackets(r.Context(), 20))
			r.undo(func() error { return n.RestorePackets(context.Background()) })
		},
	},
	holds("FLUSH TABLES WITH READ LOCK", anywhere),
	holds("BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT", anywhere),
	holds("LOCK TABLES shop.orders WRITE", anywhere),
	holds("LOCK TABLES shop.orders READ", anywhere),
	holds("BEGIN; SELECT * FROM shop.stock FOR UPDATE", onWriter),
	{
		name: "TRUNCATE floods", causes: claims(model.CauseSchemaChange, "ddl-stall"), spreads: true,
		inject: func(r *staging, n *cluster.Node) { r.repeat(n, 1, 200*time.Millisecond, "TRUNCATE orders") },
	},
	{
		name: "a long ALTER", causes: claims(model.CauseSchemaChange, "ddl-stall"), spreads: true,
		inject: func(r *staging, n *cluster.Node) { // it computes for long, and writes little
			r.send(n, "ALTER TABLE shop.spare ADD slow int DEFAULT (BENCHMARK(2e7, MD5(id)) + id), FORCE",
				"ALTER TABLE shop.spare DROP slow")
		},
	},
	{
		name: "rows without a key change", causes: claims(model.CauseKeyless), spreads: true,
		inject: func(r *staging, n *cluster.Node) {
			r.send(n, "UPDATE shop.log SET v = v + 1 ORDER BY id DESC LIMIT 2500")
		},
	},
	{
		name: "large write-sets flood", causes: claims(model.CauseLarge, "huge-transaction"), spreads: true,
		effects: append(claims(model.CauseRedo, model.CauseSurge), busy...),
		inject:  func(r *staging, n *cluster.Node) { r.repeat(n, 1, time.Second, "UPDATE wide SET v = v + 1") },
	},
	{
		name: "a second writer floods", causes: claims(model.CauseWriters), place: besideWriter, spreads: true, effects: claims("deadlocks"),
		inject: func(r *staging, n *cluster.Node) { r.repeat(n, 2, 30*time.Millisecond, "UPDATE stock SET n = n + 1") },
	},
	{
		name: "scans flood", causes: claims(model.CauseStatements, "saturated", "statement-changed"), effects: busy,
		inject: func(r *staging, n *cluster.Node) {
			r.repeat(n, 12, 0, "SELECT COUNT(*) FROM wide WHERE MD5(id + v) LIKE '%x%'")
		},
	},
	sets("max_connections", "10", "151", onWriter, "turns-away", "connections"),
	sets("read_only", "ON", "OFF", onWriter, "read-only"),
	sets("wsrep_reject_queries", "ALL", "NONE", anywhere, "rejects-queries", "turns-away"),
	sets("max_statement_time", "0.02", "0", onWriter),
	sets("binlog_commit_wait_usec = 3000000, GLOBAL binlog_commit_wait_count", "500", "0", anywhere, string(model.CauseCommitWait)),
}

// busy is what may be said of nodes that share their processors with a heavy load.
var busy = claims(model.CauseNeighbour, model.CauseCores, model.CauseSmallPool, "saturated", "long-transaction")

func holds(statements string, where place) fault {
	return fault{
		name: statements, place: where, effects: claims("long-transaction"),
		causes: claims(model.CauseLock, "read-lock", "idle-transaction", "backup"),
		inject: func(r *staging, n *cluster.Node) { r.hold(n, strings.Split(statements, "; ")...) },
	}
}

func sets(variable, value, usual string, where place, causes ...string) fault {
	return fault{name: variable + " = " + value, place: where, causes: causes, inject: func(r *staging, n *cluster.Node) {
		must(r.T, n.Exec(r.Context(), "SET GLOBAL "+variable+" = "+value))
		r.undo(func() error { return n.Exec(context.Background(), "SET GLOBAL "+variable+" = "+usual) })
	}}
}

// bystanders do no harm.
var bystanders = []fault{
	{
		name: "a node is down", place: besideWriter, effects: append(claims("last-survivor", "no-crash-survived"), gone...),
		inject: func(r *staging, n *cluster.Node) {
			must(r.T, n.Stop(r.Context()))
			r.undo(func() error { return n.Start(context.Background()) })
		},
	},
	{name: "a backup", effects: claims("backup"), inject: func(r *staging, n *cluster.Node) {
		r.hold(n, "BACKUP STAGE START", "BACKUP STAGE FLUSH")
	}},
	{name: "a long report", effects: claims("long-transaction"), inject: func(r *staging, n *cluster.Node) {
		r.hold(n, "SELECT COUNT(*) FROM shop.wide WHERE SLEEP(0.05) = 1 AND id < 600")
	}},
	{name: "an idle transaction", effects: claims("long-transaction"), inject: func(r *staging, n *cluster.Node) {
		r.hold(n, "BEGIN", "SELECT COUNT(*) FROM shop.wide", "UPDATE shop.other SET v = v + 1")
	}},
}
