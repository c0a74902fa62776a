package cli

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/ui/config"
)

const (
	probeUser    = "galeratop-probe"
	probeTimeout = 3 * time.Second
)

// withHungSource makes a good verdict a warning if a source of replication that is not watched hangs. Its replica would
// say nothing for a minute.
func withHungSource(ctx context.Context, s *model.Snapshot, t *config.Target) *model.Snapshot {
	if s.Headline.Level >= model.LevelWarning {
		return s
	}
	for i, f := range s.Findings {
		unwatched := f.Rule == "source-unreached" && s.Node(f.About) == nil
		if !unwatched || f.Lowered != nil || !f.Acknowledged.IsZero() || !isMute(ctx, t, f.About) {
			continue
		}
		hung := mark.Finding(model.Finding{
			Rule: f.Rule, About: f.About, Nodes: f.Nodes, Since: f.Since, Grade: f.Grade, Level: model.LevelWarning, Kind: model.KindFault,
			Title: f.About + ", a source of replication, takes connections but does not answer", Why: f.Why, Evidence: f.Evidence,
			Do: []string{
				"Check that server and its host. To watch it, add it to the seeds of this cluster, or give it a section of its own.",
			},
		})
		out := *s
		out.Findings = slices.Concat([]model.Finding{hung}, s.Findings[:i], s.Findings[i+1:])
		out.Headline = diagnosis.Verdict(&out)
		return &out
	}
	return s
}

// isMute reports whether a server takes a connection and then says nothing. It may belong to others, so it gets neither the
// cluster's account nor its certificate. A login is tried all the same: a server blocks a host that often leaves before one.
func isMute(ctx context.Context, t *config.Target, address string) bool {
	cfg, err := t.Driver(address)
	if err != nil {
		return false
	}
	cfg.User, cfg.Passwd, cfg.TLS, cfg.TLSConfig = probeUser, "", nil, ""
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	session, err := db.Open(ctx, cfg)
	session.Close()
	return err != nil && db.Failure(address, err, time.Now()).Mute
}
