package group

import (
	"slices"
	"strconv"
)

// AddReplica connects an external replica. All that the node sees of it is a Binlog Dump thread.
func (l *threadList) Feed(host string) {
	l.Abandon(host)
	l.nextID++
	l.Feeds = append(l.Feeds, &Thread{
		Node: l.node, ID: l.nextID, User: "repl", Host: host + ":" + strconv.Itoa(40000+len(l.Feeds)), Role: RoleDump, Running: true,
		State: "Master has sent all binlog to slave; waiting for more updates", Since: l.node.Engine.Now, Opened: NoTransaction, Schema: host,
	})
}

// RemoveReplica disconnects an external replica.
func (l *threadList) Abandon(host string) {
	l.Feeds = slices.DeleteFunc(l.Feeds, func(t *Thread) bool { return t.Schema == host })
}
