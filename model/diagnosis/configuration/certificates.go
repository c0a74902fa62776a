package configuration

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
)

const certificateSource = "documentation of socket.ssl_cert and socket.ssl_reload; tried on MariaDB 10.11 and 11.8"

var certificateRules = []rule.Rule{
	{ID: "certificate-expired", Level: model.LevelCritical, Kind: model.KindExposed, Source: certificateSource, Find: findExpired},
	{ID: "certificate-expires", Level: model.LevelWarning, Kind: model.KindForecast, Source: certificateSource, Find: findExpiring},
	{ID: "certificate-unknown", Level: model.LevelNotice, Kind: model.KindStanding, Source: certificateSource, Find: findUnseen},
}

const certificateMatters = "Certificates are checked only when members connect. With an expired one the cluster runs on, " +
	"but a node that restarts or loses its connection for a moment cannot come back."

func findExpired(v *rule.View) []model.Finding {
	nodes := certified(v, func(c *model.Certificate) bool { return c.ExpiredAt(v.At) })
	if nodes == nil {
		return nil
	}
	f := certificateFinding(nodes)
	f.Title = "The Galera certificate of " + humanize.Some(model.Names(nodes)) + " has expired: renew it before any restart"
	f.Since = firstEnd(nodes)
	step.Set(&f, []step.Step{
		{Text: "Do not stop or restart any node, " +
			"and keep configuration management and package upgrades from doing so."},
		{Text: galera.RenewCertificate(nodes[0])},
		step.On(model.EffectStop,
			"If the server refuses that statement, stop all nodes and bootstrap the cluster with the new files."),
	})
	return []model.Finding{f}
}

// warningTime is how long before its end a certificate is reported. Short-lived ones are renewed by a program, usually
// with a third of their time left, so they are reported only in their last fifth.
const warningTime = 21 * 24 * time.Hour

func findExpiring(v *rule.View) []model.Finding {
	nodes := certified(v, func(c *model.Certificate) bool {
		return !c.ExpiredAt(v.At) && c.ExpiredAt(v.At.Add(min(warningTime, c.NotAfter.Sub(c.NotBefore)/5)))
	})
	if nodes == nil {
		return nil
	}
	f := certificateFinding(nodes)
	f.Title = "The Galera certificate of " + humanize.Some(model.Names(nodes)) + " expires in " + humanize.Roughly(firstEnd(nodes).Sub(v.At))
	f.Do = []string{galera.RenewCertificate(nodes[0])}
	return []model.Finding{f}
}

func findUnseen(v *rule.View) []model.Finding {
	nodes := certified(v, func(c *model.Certificate) bool { return c.Unknown })
	if nodes == nil {
		return nil
	}
	f := certificateFinding(nodes)
	f.Title = "It is unknown when the Galera certificate of " + humanize.Some(model.Names(nodes)) + " expires"
	f.Do = []string{"Let this host reach the members' group port, or set host_command: galeratop then runs openssl s_client on their hosts."}
	return []model.Finding{f}
}

func certified(v *rule.View, is func(*model.Certificate) bool) []*model.Node {
	return model.NodesWhere(v.Nodes, func(n *model.Node) bool { return n.Certificate != nil && n.InGroup() && is(n.Certificate) })
}

func firstEnd(nodes []*model.Node) time.Time {
	return slices.MinFunc(nodes, func(a, b *model.Node) int {
		return a.Certificate.NotAfter.Compare(b.Certificate.NotAfter)
	}).Certificate.NotAfter
}

func certificateFinding(nodes []*model.Node) model.Finding {
	f := model.Finding{Nodes: model.IDs(nodes), Why: certificateMatters}
	for _, n := range nodes {
		what, value := "certificate on its group port", "valid until "+n.Certificate.NotAfter.UTC().Format(time.DateTime)+" UTC"
		switch {
		case n.Certificate.Unknown:
			value = "no TLS handshake was possible"
		case n.Certificate.Authority:
			what = "authority of the " + what
		}
		f.Evidence = append(f.Evidence, rule.Fact(n.Name, what, value))
		if file, _ := n.Running("socket.ssl_cert"); file != "" {
			f.Evidence = append(f.Evidence, rule.Reported(n, "socket.ssl_cert", file))
		}
	}
	return f
}
