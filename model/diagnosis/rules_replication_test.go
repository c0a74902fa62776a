package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
)

// plain returns a server without Galera.
func plain(name string, links ...model.Source) *model.Node {
	n := modeltest.Silent(name)
	n.Link, n.Since = model.LinkUp, modeltest.Noon.Add(-time.Hour)
	n.Sample = &model.Sample{At: modeltest.Noon}
	n.Sample.Server.Flavour, n.Sample.Server.Release, n.Sample.Server.Port, n.Sample.Server.Hostname = model.FlavourMariaDB, 101119, model.N(3306), name
	n.Sample.Slow.Replication = &model.Replication{Reading: model.Reading{At: modeltest.Noon}, Sources: links}
	return modeltest.With(n, "read_only", "ON", "server_id", strings.TrimPrefix(name, "db"))
}

// onMySQL makes a server of MySQL with a uuid of its own.
func onMySQL(name string, links ...model.Source) *model.Node {
	n := plain(name, links...)
	n.Sample.Server.Flavour, n.Sample.Server.Release, n.Sample.Server.UID = model.FlavourPlain, 90704, name
	return n
}

// from makes a link that works.
func from(name string) model.Source {
	return model.Source{Host: name, Port: model.N(3306), Receives: model.On, Applies: model.On, Behind: model.N(0), Delay: model.N(0), GTID: true, GotGTID: "0-1-7", DoneGTID: "0-1-7"}
}

func broken(code int64, text string) model.Source {
	l := from("db1")
	l.Applies, l.Behind, l.SQLError = model.Off, model.Num{}, model.ReplicationError{Code: code, Text: text}
	return l
}

func cannotConnect(code int64, text string) model.Source {
	l := from("db1")
	l.Receives, l.Behind, l.IOError = model.Unknown, model.Num{}, model.ReplicationError{Code: code, Text: text}
	return l
}

// linked makes a member of a cluster that replicates from outside.
func linked(name, logged string, l model.Source) *model.Node {
	n := modeltest.With(modeltest.Synced(name, "db2", "db3"), "server_id", "10")
	n.Sample.Server.Flavour = model.FlavourMariaDB
	n.Sample.Slow.Replication = &model.Replication{Position: logged, Sources: []model.Source{l}}
	return n
}

// standby is a link that was set up and never started.
func standby() model.Source {
	return model.Source{Host: "old", Port: model.N(3306), Receives: model.Off, Applies: model.Off, GTID: true, DoneGTID: "0-10-5"}
}

// writing makes a source with a GTID domain of its own.
func writing(position string) *model.Node {
	n := modeltest.With(plain("old"), "server_id", "1")
	n.Sample.Slow.Replication.Position, n.Sample.Slow.Replication.Domain = position, model.N(7)
	return n
}

func stopped(at string) model.Source {
	l := from("old")
	l.Receives, l.Applies, l.Behind, l.ServerID, l.DoneGTID = model.Off, model.Off, model.Num{}, model.N(1), at
	return l
}

func filteredSource() model.Source {
	l := from("old")
	l.Filtered = true
	return l
}

// circular makes one of two servers that follow each other, and both write.
func circular(name, other string) *model.Node {
	n := plain(name, from(other))
	n.Sample.Slow.Replication.Position = "0-" + strings.TrimPrefix(name, "db") + "-8"
	return n
}

// ring makes one of three servers that follow each other in turn, and all write.
func ring(name, source string) *model.Node {
	return modeltest.With(circular(name, source), "read_only", "OFF")
}

// semiSynced makes a source with a commit that has been waiting for a replica.
func semiSynced(wait time.Duration) *model.Node {
	n := plain("db1")
	modeltest.AddThreads(n, model.Process{ID: 5, User: "app", Command: "Query", State: "Waiting for semi-sync ACK from slave", Time: wait})
	return n
}

func longDead(n *model.Node) *model.Node {
	n.Since = modeltest.Noon.Add(-time.Hour)
	return gone(n)
}

func gone(n *model.Node) *model.Node {
	n.Link = model.LinkDown
	return n
}

func dumping(n *model.Node) *model.Node {
	modeltest.AddThreads(n, model.Process{ID: 4, User: "repl", Command: "Binlog Dump"})
	return n
}

// unreached is a source that only its replica knows, and that does not answer here.
func unreached(name string) *model.Node {
	n := modeltest.Silent(name)
	n.Origin = true
	return n
}

func diagnoseLinks(seconds int, nodes ...*model.Node) *model.Snapshot {
	d := newDiagnosis(replication.Rules)
	var s *model.Snapshot
	for i := range seconds {
		s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: nodes}
		d.Next(s)
	}
	return s
}

func TestALinkThatDoesNotWorkIsNamedWithItsCause(t *testing.T) {
	with := func(l model.Source, change func(*model.Source)) model.Source {
		change(&l)
		return l
	}
	member := func(l model.Source) *model.Node {
		n := modeltest.Synced("db2", "db2", "db3")
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{l}}
		return n
	}
	silent := modeltest.Silent("db1")
	restarted := plain("db1")
	restarted.Sample.Status.Uptime = model.N(10)
	reachable := plain("db1")
	reachable.Since, reachable.Sample.Status.Uptime = modeltest.Noon, model.N(9000)
	writable := modeltest.With(plain("db2", from("db1")), "read_only", "OFF")
	errant := plain("db2", from("db1"))
	errant.Sample.Slow.Replication.Position = "0-2-8"
	for name, c := range map[string]struct {
		nodes       []*model.Node
		rule, facts string
		level       model.Level
	}{
		"a healthy one":          {[]*model.Node{plain("db1"), plain("db2", from("db1"))}, "", "", 0},
		"a delay that is wanted": {[]*model.Node{plain("db1"), plain("db2", with(from("db1"), func(l *model.Source) { l.Behind, l.Delay = model.N(3610), model.N(3600) }))}, "", "", 0},
		"duplicate key":          {[]*model.Node{plain("db1"), plain("db2", broken(1062, "Duplicate entry"))}, "link-broken", "", model.LevelCritical},
		"missing row":            {[]*model.Node{plain("db1"), plain("db2", broken(1032, "Can't find record"))}, "link-broken", "", model.LevelCritical},
		"purged logs":            {[]*model.Node{plain("db1"), plain("db2", cannotConnect(1236, "Could not find first log file name in binary log index file"))}, "link-broken", "", model.LevelCritical},
		"wrong password":         {[]*model.Node{plain("db1"), plain("db2", cannotConnect(1045, "Access denied"))}, "link-broken", "", model.LevelCritical},
		"an error nobody knows":  {[]*model.Node{plain("db1"), plain("db2", broken(4999, "the moon is full"))}, "link-broken", "the moon is full", model.LevelCritical},
		"a dead source":          {[]*model.Node{silent, plain("db2", cannotConnect(2003, "Can't connect"))}, "link-broken", "", model.LevelCritical},
		"a replica that no longer tries to connect, while its source is back": {[]*model.Node{reachable, plain("db2", with(cannotConnect(2003, "Can't connect"), func(l *model.Source) { l.Receives = model.Off }))}, "link-broken", "db2 db1", model.LevelCritical},
		"a source that only the replica cannot reach":                         {[]*model.Node{reachable, plain("db2", cannotConnect(2003, "Can't connect"))}, "link-broken", "", model.LevelCritical},
		"connecting without an end":                                           {[]*model.Node{plain("db1"), plain("db2", with(from("db1"), func(l *model.Source) { l.Receives, l.Behind = model.Unknown, model.Num{} }))}, "link-connecting", "db2 db1", model.LevelWarning},
		"two replicas of one id":                                              {[]*model.Node{plain("db1"), plain("db2", from("db1")), modeltest.With(plain("db3", from("db1")), "server_id", "2")}, "same-server-id", "db2 db3 server_id", model.LevelCritical},
		"two MySQL replicas of one id, which both replicate":                  {[]*model.Node{onMySQL("db1"), onMySQL("db2", from("db1")), modeltest.With(onMySQL("db3", from("db1")), "server_id", "2")}, "same-server-id", "db2 db3 server_id 2", model.LevelWarning},
		"a source that has got the id of its replica":                         {[]*model.Node{modeltest.With(plain("db1"), "server_id", "2"), plain("db2", from("db1"))}, "same-server-id", "db2 db1 server_id 2", model.LevelCritical},
		"commits that wait for a replica":                                     {[]*model.Node{semiSynced(6 * time.Second)}, "semi-sync-stall", "db1 1", model.LevelCritical},
		"commits that a replica confirms":                                     {[]*model.Node{semiSynced(time.Second)}, "", "", 0},
		"an account without REPLICATION SLAVE":                                {[]*model.Node{plain("db1"), plain("db2", cannotConnect(1597, "Master command COM_REGISTER_SLAVE failed: Access denied"))}, "link-broken", "", model.LevelCritical},
		"a writable ring of three":                                            {[]*model.Node{ring("db1", "db3"), ring("db2", "db1"), ring("db3", "db2")}, "ring-writable", "db1 db2 db3", model.LevelNotice},
		"a member that died with its link": {
			[]*model.Node{longDead(linked("db2", "7-1-5", from("old"))), modeltest.Synced("db3", "db3"), writing("7-1-9")}, "link-lost", "db2", model.LevelCritical,
		},
		"a source that is back": {[]*model.Node{
			restarted,
			plain("db2", cannotConnect(2003, "Can't connect")),
		}, "link-connecting", "db2 db1", model.LevelNotice},
		"into a cluster":                                     {[]*model.Node{member(broken(1062, "Duplicate entry")), plain("db1")}, "link-broken", "db2 db1", model.LevelCritical},
		"a replica beside a cluster":                         {[]*model.Node{modeltest.Synced("db1", "db1"), plain("db2", broken(1062, "Duplicate entry"))}, "link-broken", "db2", model.LevelWarning},
		"stopped by somebody":                                {[]*model.Node{plain("db1"), plain("db2", with(from("db1"), func(l *model.Source) { l.Receives, l.Applies = model.Off, model.Off }))}, "link-stopped", "", model.LevelWarning},
		"only the applier stopped":                           {[]*model.Node{plain("db1"), plain("db2", with(from("db1"), func(l *model.Source) { l.Applies = model.Off }))}, "link-stopped", "", model.LevelWarning},
		"an applier of a member that stopped without a word": {[]*model.Node{member(with(from("db1"), func(l *model.Source) { l.Applies = model.Off })), plain("db1")}, "link-stopped", "", model.LevelWarning},
		"late":                        {[]*model.Node{plain("db1"), plain("db2", with(from("db1"), func(l *model.Source) { l.Behind = model.N(95) }))}, "replica-lags", "db2 1m35s db1", model.LevelWarning},
		"writes of its own":           {[]*model.Node{plain("db1"), errant}, "errant-writes", "db2 db1", model.LevelWarning},
		"a replica that takes writes": {[]*model.Node{plain("db1"), writable}, "replica-writable", "db2", model.LevelNotice},
		"a link that ends with a restart": {
			[]*model.Node{modeltest.With(member(from("db1")), "wsrep_restart_slave", "OFF"), plain("db1")}, "link-ends-with-restart", "db2", model.LevelNotice,
		},
		"two members that replicate the same": {
			[]*model.Node{linked("db2", "0-1-9,7-1-5", from("old")), linked("db3", "0-1-9,7-1-5", from("old"))}, "link-twice", "db2 db3", model.LevelCritical,
		},
		"one that stands by": {[]*model.Node{linked("db2", "7-1-5", from("old")), linked("db3", "7-1-5", standby()), plain("old")}, "", "", 0},
		"one that can take over": {
			[]*model.Node{gone(linked("db2", "7-1-5", from("old"))), linked("db3", "7-1-5", standby()), writing("7-1-9")}, "link-stopped", "db3", model.LevelCritical,
		},
		"one that cannot prove from where": {
			[]*model.Node{linked("db3", "7-1-5", standby()), writing("3-1-5,7-1-9")}, "link-stopped", "", model.LevelCritical,
		},
		"members with an id each, of which one is stopped": {
			[]*model.Node{linked("db2", "0-11-500,7-1-5", stopped("7-1-5")), writing("7-1-9")}, "link-stopped", "db2", model.LevelWarning,
		},
		"two members with a part each": {[]*model.Node{
			linked("db2", "7-1-5", filteredSource()), linked("db3", "7-1-5", filteredSource()),
			plain("old"),
		}, "", "", 0},
		"two that follow each other": {[]*model.Node{circular("db1", "db2"), circular("db2", "db1")}, "", "", 0},
		"a member that logs its own writes only": {
			[]*model.Node{modeltest.With(modeltest.Synced("db1", "db1", "db3"), "log_slave_updates", "OFF"), plain("db2", from("db1"))}, "partial-log", "db2", model.LevelWarning,
		},
	} {
		s := diagnoseLinks(8, c.nodes...)
		i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == c.rule })
		switch {
		case c.rule == "" && len(s.Findings) > 0:
			t.Errorf("%s: %s", name, ids(s))
		case c.rule != "" && (i < 0 || s.Findings[i].Level != c.level):
			t.Errorf("%s: %s %+v", name, ids(s), s.Headline)
		case c.rule != "":
			checkTitle(t, name, &s.Findings[i], c.facts)
		}
	}
}

// logs makes a server whose binary log has transactions.
func logs(n *model.Node, ids string) *model.Node {
	n.Sample.Slow.Replication.Logged = ids
	modeltest.Set(n, "log_bin", "ON")
	return n
}

func TestAReplicaIsOfferedAnotherSourceOnlyWhereItCanResume(t *testing.T) {
	dead, lost := modeltest.Silent("db1"), cannotConnect(2003, "Can't connect")
	refused := cannotConnect(1045, "Access denied")
	purged := cannotConnect(1236, "Could not find first log file name in binary log index file")
	below := from("db2")
	below.Receives = model.On
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"another replica has all":             {[]*model.Node{dead, plain("db2", lost), logs(plain("db3", lost), "0-1-7")}, "move-replica"},
		"another replica logs its own only":   {[]*model.Node{dead, plain("db2", lost), modeltest.With(logs(plain("db3", lost), "0-1-7"), "log_slave_updates", "OFF", "log_bin", "ON")}, ""},
		"another replica has less":            {[]*model.Node{dead, plain("db2", lost), logs(plain("db3"), "0-1-6")}, ""},
		"another replica logs nothing":        {[]*model.Node{dead, plain("db2", lost), plain("db3")}, ""},
		"the other one replicates from it":    {[]*model.Node{dead, plain("db2", lost), logs(plain("db3", below), "0-1-7")}, ""},
		"the source lives":                    {[]*model.Node{plain("db1"), plain("db2", lost), logs(plain("db3"), "0-1-7")}, ""},
		"the source has purged what it needs": {[]*model.Node{plain("db1"), plain("db2", purged), logs(plain("db3"), "0-1-7")}, "move-replica"},
		"the account is refused":              {[]*model.Node{plain("db1"), plain("db2", refused), logs(plain("db3"), "0-1-7")}, ""},
		"an event cannot be applied":          {[]*model.Node{dead, plain("db2", broken(1062, "Duplicate entry")), logs(plain("db3"), "0-1-7")}, ""},
	} {
		s := diagnoseLinks(3, c.nodes...)
		i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "link-broken" && f.About == c.nodes[1].ID })
		if i < 0 || s.Findings[i].Action != c.want {
			t.Errorf("%s: %s, %+v", name, ids(s), s.Findings)
		}
	}
}

func TestABrokenLinkIsNamedInTheFirstSnapshot(t *testing.T) {
	if s := diagnoseLinks(1, plain("db1"), plain("db2", broken(1062, "Duplicate entry"))); ids(s) != "critical link-broken" {
		t.Errorf("%s", ids(s))
	}
}

func TestALinkThatIsBeingStartedIsNotStopped(t *testing.T) {
	starting := from("db1")
	starting.Receives, starting.Applies = model.Unknown, model.Off
	if s := diagnoseLinks(3, plain("db1"), plain("db2", starting)); len(s.Findings) > 0 {
		t.Errorf("%s", ids(s))
	}
}

func TestAMissingReplicationPrivilegeIsReported(t *testing.T) {
	n := plain("db1")
	n.Sample.Slow.Replication = &model.Replication{Reading: model.Reading{Error: "denied", Grant: "SLAVE MONITOR"}}
	if s := diagnoseLinks(3, n); s.Headline.Level != model.LevelWarning || !strings.Contains(s.Headline.Text, "SLAVE MONITOR") {
		t.Errorf("%+v", s.Headline)
	}
}

func TestAMemberIsNotTreatedLikeAReplica(t *testing.T) {
	for name, l := range map[string]model.Source{"rows": broken(1062, "Duplicate entry"), "logs": cannotConnect(1236, "Could not find first log file name")} {
		l.Host = "old"
		s := diagnoseLinks(3, linked("db2", "0-11-5", l), writing("7-1-9"))
		if len(s.Findings) == 0 {
			t.Fatalf("%s: nothing is found", name)
		}
		for _, step := range s.Findings[0].Do {
			if strings.Contains(step, "read_only=ON") || strings.Contains(step, "Rebuild db2") {
				t.Errorf("%s: %s", name, step)
			}
		}
	}
}

func TestServersWithoutGaleraAreDescribedByTheirReplication(t *testing.T) {
	for want, nodes := range map[string][]*model.Node{
		"db1 runs alone: MariaDB 10.11.19, no replication":             {plain("db1")},
		"db1 feeds 2 replicas, at most 3s behind":                      {plain("db1"), plain("db2", from("db1")), plain("db3", model.Source{Host: "db1", Port: model.N(3306), Receives: model.On, Applies: model.On, Behind: model.N(3)})},
		"2 servers without replication":                                {plain("db1"), plain("db2")},
		"db1 feeds 1 replica that is not watched here (+1 notice)":     {dumping(plain("db1"))},
		"db1 feeds 1 replica, no lag; db1 was not reached (+1 notice)": {unreached("db1"), plain("db2", from("db1"))},
	} {
		if s := diagnoseLinks(3, nodes...); s.Headline.Text != want || s.Headline.Level != model.LevelOK {
			t.Errorf("%+v, not %s; %s", s.Headline, want, ids(s))
		}
	}
}
