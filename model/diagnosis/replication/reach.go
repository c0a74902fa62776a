package replication

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// A replica reports no problem until slave_net_timeout, a minute by default, after its source hangs or disappears.
// Users who monitor only replicas therefore need to know whether the source was reached.

// unseenSource reports whether a source is known only from its replicas and has never answered. It may be unreachable
// only from here.
func unseenSource(n *model.Node) bool { return n.Sample == nil && n.Origin }

// Events that a replica received since our failed connection attempt began prove, for a while, that the source is
// alive.
const (
	connectDuration = 3 * time.Second
	livenessWindow  = time.Minute
)

// hangs reports whether a source's port accepts connections while neither we nor its replicas receive anything.
func hangs(v *rule.View, n *model.Node) bool {
	return n.Failure != nil && n.Failure.Mute && !slices.ContainsFunc(v.Whole.Replicas(n), func(r *model.Node) bool {
		at := v.Past.Node(r.ID).LastReceived(v.Whole.LinkFrom(n, r).Address())
		return at.After(n.Failure.Since.Add(-connectDuration)) && v.At.Sub(at) < livenessWindow
	})
}

// refuses reports whether a server rejects our login, which proves that it is alive.
func refuses(n *model.Node) bool {
	return n.Failure != nil && slices.Contains([]model.FailureKind{
		model.FailAccess, model.FailTLS, model.FailFull, model.FailQuota, model.FailBlocked, model.FailNotReady, model.FailOtherCluster,
	}, n.Failure.Kind)
}

// outOfReach reports whether a source has never answered here, and shows no sign of trouble of its own. A refused login is
// reported by the membership rules, which see a source only where there is no cluster.
func outOfReach(v *rule.View, n *model.Node) bool {
	refusalReported := refuses(n) && v.Node(n.ID) != nil
	return unseenSource(n) && !n.Connecting() && !refusalReported && !hangs(v, n)
}

// unreachedSources finds sources that cannot be queried and are known only through their replicas.
func unreachedSources(v *rule.View) []model.Finding {
	var out []model.Finding
	seen := make(map[string]bool)
	for _, r := range v.Whole.Nodes {
		links := r.Links()
		for i := range links {
			l := &links[i]
			from := v.Whole.SourceOf(l)
			if !r.Up() || !l.Running() || seen[l.Address()] || from != nil && !outOfReach(v, from) {
				continue
			}
			seen[l.Address()] = true
			name, about := v.Whole.SourceName(l), l.Address()
			how, evidence := "is not watched from here", rule.Reported(r, "replicates from", about)
			if from != nil && from.Failure != nil {
				about, how = from.ID, "cannot be read from here: "+string(from.Failure.Kind)
				evidence = rule.Reported(from, "connection", mark.Message(from.Failure.Text))
			}
			out = append(out, model.Finding{
				About: about, Nodes: []string{r.ID}, Title: name + ", the source of " + r.Name + ", " + how,
				Why: "A replica takes slave_net_timeout, a minute by default, to notice that its source hangs or is gone. Until then it reports no problem.",
				Do: []string{
					"Check " + name + ", and the network from this machine to it.",
					"If it has another address for clients, give that to galeratop.",
				},
				Evidence: []model.Evidence{evidence},
			})
		}
	}
	return out
}

// NotReached returns the headline clause that names the unreached sources, or "".
func NotReached(s *model.Snapshot) string {
	var names []string
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Rule == "source-unreached" {
			name := strings.TrimSuffix(f.About, ":3306")
			if n := s.Node(f.About); n != nil {
				name = n.Name
			}
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "; " + humanize.Some(names) + " " + humanize.Agree(len(names), "was", "were") + " not reached"
}
