package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
)

// change is a line of check --watch in its JSON form; docs/check.md describes it.
type change struct {
	At      time.Time `json:"time"`
	Cluster string    `json:"cluster"`
	Level   string    `json:"level"`
	Text    string    `json:"text"`
	Rule    string    `json:"rule,omitempty"`
	About   string    `json:"about,omitempty"`
}

var changeFormats = map[string]func(*app, *change) error{
	"text": func(a *app, c *change) error {
		_, err := fmt.Fprintf(a.out, "%s %s: %s: %s\n", c.At.Local().Format(time.DateTime), c.Cluster, c.Level, c.Text)
		return err
	},
	"json": func(a *app, c *change) error { return json.NewEncoder(a.out).Encode(c) },
}

// runWatch prints the verdict whenever it changes, until it is interrupted.
func (a *app) runWatch(ctx context.Context, f config.Flags, format string) error {
	write, ok := changeFormats[format]
	if !ok {
		return usage("--format %s: with --watch use text or json", format)
	}
	t, err := a.target(ctx, f)
	if err != nil {
		return err
	}
	col := collectorOf(t, hostsOf(t))
	_, stop, err := start(ctx, col, t, true)
	if err != nil {
		return err
	}
	defer stop()
	hook := a.announcer(ctx, t.OnFinding)
	defer hook.end()
	shown, acks := shownBy(t), actions.KeptAcks()
	var w watching
	for {
		select {
		case <-ctx.Done():
			return nil
		case s := <-col.Snapshots():
			if s == nil {
				return nil
			}
			s = shown(diagnosis.Acknowledged(s, acks.Of(s)))
			v := verdictOf(s, t)
			if w.changed(s, v) {
				if err := write(a, &change{s.At, v.cluster, words[v.code], v.text, v.about.Rule, v.about.About}); err != nil {
					return err
				}
			}
			if w.said != nil { // until the first verdict, nodes are still being discovered
				hook.compare(s, v.cluster)
			}
		}
	}
}

// debouncer suppresses verdicts that come and go within seconds.
type watching struct {
	said  *verdict
	doubt *collector.Settling // confirms a different verdict; nil while the printed one holds
	since time.Time
}

// changed reports whether v differs from the last printed verdict and is as well confirmed as that of a single check.
// Changes to its text alone are ignored.
func (w *watching) changed(s *model.Snapshot, v verdict) bool {
	if w.said != nil && w.said.code == v.code && w.said.about == v.about {
		w.doubt = nil
		return false
	}
	if w.doubt == nil {
		w.doubt, w.since = new(collector.Settling), s.At
	}
	if !w.doubt.Over(s) && s.At.Sub(w.since) < collector.SettleLimit {
		return false
	}
	w.said, w.doubt = &v, nil
	return true
}
