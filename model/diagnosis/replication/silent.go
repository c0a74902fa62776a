package replication

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// connectingLink finds a link stuck connecting, which can last minutes without an error if packets are dropped. It takes
// every link that does not run and that no other rule explains.
func connectingLink(v *rule.View, l *link) *model.Finding {
	if l.Running() || l.standsBy(v) || brokenLink(v, l) != nil || stoppedLink(v, l) != nil || purgedLogs(v, l) != nil {
		return nil
	}
	f := &model.Finding{
		Title:    l.replica.Name + " is connecting to " + l.name + " and receives nothing",
		Why:      "Until it gets an answer, it falls behind.",
		Do:       l.fillNames([]string{"Check that {source} is running, and the network from {replica} to it: something may be dropping packets."}),
		Evidence: []model.Evidence{rule.Reported(l.replica, "receives", "connecting"), rule.Reported(l.replica, "read up to", l.Received.String())},
	}
	if l.reconnects(l.Error()) {
		f.Level, f.Kind = model.LevelNotice, model.KindStanding
		f.Title = l.replica.Name + " receives nothing until it reconnects to " + l.name + ", which has just started"
		f.Do = []string{"Wait: by default it tries once a minute."}
	}
	return f
}

// ignoresSource finds a replica that skips its source's events because they share a server_id. The server checks on
// connect, but not when the ID changes later (seen on 10.11).
func ignoresSource(l *link, id string) *model.Finding {
	if l.from == nil || !l.from.Up() || l.from.Setting("server_id") != id {
		return nil
	}
	return &model.Finding{
		Title: l.replica.Name + " skips everything that " + l.name + " writes: both have server_id " + id,
		Why:   "A replica mistakes events with its own server_id for its own writes, and skips them without an error. GTIDs and lag look fine, but the rows are missing.",
		Do: l.fillNames([]string{
			"Give {source} its own server_id now (SET GLOBAL), and in its option file too.",
			"Compare the rows that {source} has changed since it got this ID: they will not arrive later.",
			"If {replica} has replicate_same_server_id=ON, nothing is wrong.",
		}),
		Evidence: []model.Evidence{rule.Reported(l.replica, "server_id", id), rule.Reported(l.from, "server_id", id)},
	}
}

// sameIDs finds duplicate server IDs in a replication topology.
func sameIDs(v *rule.View, l *link) *model.Finding {
	id := l.replica.Setting("server_id")
	if id == "" || l.Receives == model.Off {
		return nil
	}
	if f := ignoresSource(l, id); f != nil || l.intoCluster() {
		return f
	}
	for _, n := range v.Whole.Nodes {
		if n.ID <= l.replica.ID || !n.Up() || n.Setting("server_id") != id {
			continue
		}
		if o := galera.LinkTo(n, l.Source); o != nil && o.Receives != model.Off {
			f := &model.Finding{
				Title:    l.replica.Name + " and " + n.Name + " have the same server_id: " + l.name + " keeps disconnecting one for the other",
				Why:      "A source serves only one replica per server_id. Both replicate on and off, and neither reports an error.",
				Do:       []string{"Give each its own server_id, in its option file too, and reconnect its link."},
				Evidence: []model.Evidence{rule.Reported(l.replica, "server_id", id), rule.Reported(n, "server_id", id)},
			}
			if l.replica.Sample.Server.Flavour != model.FlavourMariaDB && l.replica.Sample.Server.UID != n.Sample.Server.UID {
				f.Level, f.Kind, f.Title = model.LevelWarning, model.KindExposed, l.replica.Name+" and "+n.Name+" have the same server_id, "+id
				f.Why = "Both replicate, since MySQL tells replicas apart by server_uuid. If one becomes the source of the other, its writes are skipped there without an error."
			}
			return f
		}
	}
	return nil
}

// lostLink finds links into a cluster that went down with their member. If a member that answers has the same link,
// that link reports it instead.
func lostLink(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		links := n.Links()
		if n.Up() || len(links) == 0 || n.WithoutGalera() || !v.LongGone(n) || !slices.ContainsFunc(v.Whole.Nodes, (*model.Node).InGroup) {
			continue
		}
		for i := range links {
			l := &link{Source: &links[i], replica: n, name: v.Whole.SourceName(&links[i])}
			if !l.Running() || slices.ContainsFunc(galera.Counterparts(v.Whole, n, l.Source), (*model.Node).Up) {
				continue
			}
			out = append(out, model.Finding{
				About: n.ID, Nodes: []string{n.ID},
				Title: "The cluster gets no writes from " + l.name + ": " + n.Name + ", which replicates from it, is down",
				Why: "No member that answers has a link to " + l.name + ". Its writes are missing in the cluster until " + n.Name +
					" is back, or another member replicates from it.",
				Do: l.fillNames([]string{
					"If {replica} comes back soon with its data, it resumes on its own. If it needs a state transfer, start it with skip_slave_start: its position may be lost.",
					"If not, set up a link by GTID on another member and leave it stopped. Take over replication (a) finds the cluster's position, or says why it cannot.",
					"Do not start a link from the position below: {replica} may have applied more after it was last seen, and that would be applied twice.",
				}),
				Evidence: []model.Evidence{rule.Reported(n, "last seen at", l.Executed.String()), rule.Reported(n, "last seen GTIDs", rule.OrNone(l.DoneGTID))},
			})
		}
	}
	return out
}
