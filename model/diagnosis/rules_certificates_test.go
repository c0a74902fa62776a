package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// presenting gives db2 a certificate with this lifetime, of which so much is left.
func presenting(lifetime, left time.Duration) change {
	return func(_ int, _, b, _ *model.Node) {
		end := b.Sample.At.Add(left).Truncate(time.Minute)
		b.Certificate = &model.Certificate{NotBefore: end.Add(-lifetime), NotAfter: end}
	}
}

func TestGroupCertificatesAreWatched(t *testing.T) {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	unseen := func(_ int, _, b, _ *model.Node) { b.Certificate = &model.Certificate{Unknown: true} }
	checkRules(t, []ruleCase{
		{rule: "certificate-expired", facts: "db2", level: model.LevelCritical, bad: presenting(year, -time.Hour), near: unseen},
		{rule: "certificate-expires", facts: "db2", level: model.LevelWarning, bad: presenting(year, 10*day), near: presenting(year, 30*day)},
		{
			rule: "certificate-expires", name: "short-lived", facts: "db2", level: model.LevelWarning,
			bad: presenting(day, 2*time.Hour), near: presenting(day, 8*time.Hour),
		},
		{rule: "certificate-unknown", facts: "db2", level: model.LevelNotice, bad: unseen, near: presenting(year, 30*day)},
	})
}
