package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/pager"
)

// verdictChange is a line of check --watch in its JSON form; docs/reference/output.md describes it.
type verdictChange struct {
	At      time.Time `json:"time"`
	Cluster string    `json:"cluster"`
	Level   string    `json:"level"`
	Text    string    `json:"text"`
	Rule    string    `json:"rule,omitempty"`
	About   string    `json:"about,omitempty"`
}

var changeFormats = map[string]func(io.Writer, *verdictChange) error{
	"text": func(out io.Writer, c *verdictChange) error {
		_, err := fmt.Fprintf(out, "%s %s: %s: %s\n", c.At.Local().Format(time.DateTime), c.Cluster, c.Level, c.Text)
		return err
	},
	"json": func(out io.Writer, c *verdictChange) error { return json.NewEncoder(out).Encode(c) },
}

// runWatch prints the verdict whenever it changes, until it is interrupted.
func runWatch(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, format string,
) error {
	write, ok := changeFormats[format]
	if !ok {
		return usage("--format %s: with --watch use text or json", format)
	}
	onScreen := terminalOf(std.out) != nil
	std.spoolOutput()
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	on := sessions.watchingSession(std, t)
	col := on.Collector
	_, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return err
	}
	defer stop()
	hook := pager.StartHook(ctx, std.err, on.settings, pagedTarget(f, t), pagesFile(sessions.state(), f, t))
	defer hook.Stop()
	shown, acks := redactorFor(t), sessions.state().acks()
	values := privacy.NewValueRedactor()
	var w debouncer
	var first discovery
	for {
		select {
		case <-ctx.Done():
			return nil
		case s := <-col.Snapshots():
			if s == nil {
				return nil
			}
			s = shown(diagnosis.Acknowledged(s, acks.Of(s)))
			if !onScreen { // journals and logs are shipped elsewhere
				s = values.Snapshot(s)
			}
			v := verdictOf(s, t)
			if w.changed(s, v) {
				change := &verdictChange{s.At, v.cluster, statusNames[v.code], v.text, v.about.Rule, v.about.About}
				if w.gaps != "" { // in full, since there are no details
					change.Text += "; " + diagnosis.Caveats(s)[0]
				}
				if err := write(std.out, change); err != nil {
					return err
				}
			}
			if first.isOver(s) {
				hook.Compare(s, v.cluster)
			}
		}
	}
}

// pagesFile returns where the pages are kept, or "". Watchers with other configurations page other people.
func pagesFile(state stateDir, f config.Flags, t *config.Target) string {
	if len(t.OnFinding) == 0 {
		return ""
	}
	return clusterFile(state.own, fmt.Sprintf("pages-%08x-", crc32.ChecksumIEEE([]byte(absolute(f.ConfigFile)))), t)
}

// pagedTarget returns the words with which the reader of a page names the cluster to a command. They have no password.
func pagedTarget(f config.Flags, t *config.Target) string {
	var argv []string
	file := absolute(f.ConfigFile)
	if config.IsTeamFile(file) { // its readers find it by themselves
		file = ""
	}
	for _, flag := range [][2]string{
		{"--config", file},
		{"--via", f.Via},
		{"--kube", f.Kube},
		{"--user", f.User},
		{"--login-path", f.LoginPath},
		{"--defaults-file", absolute(f.DefaultsFile)},
		{"--defaults-extra-file", absolute(f.DefaultsExtraFile)},
		{"--defaults-group-suffix", f.GroupSuffix},
	} {
		if flag[1] != "" {
			argv = append(argv, flag[0], flag[1])
		}
	}
	if f.SSH {
		argv = append(argv, "--ssh")
	}
	if t.Cluster != "" {
		argv = append(argv, t.Cluster)
	} else if f.Kube == "" {
		argv = append(argv, t.Seeds...)
	}
	if f.PasswordAsk || f.PasswordSet || t.Origin("password") == "MYSQL_PWD" {
		argv = append(argv, "-p")
	}
	return quote.ShellLine(argv)
}

// absolute leaves an empty path empty.
func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil && path != "" {
		return full
	}
	return path
}

// debouncer suppresses verdicts that come and go within seconds.
type debouncer struct {
	printed *verdict
	gaps    string              // what that verdict has not seen, if it is OK
	listed  bool                // the subject of that verdict was a member
	pending *collector.Settling // confirms a different verdict; nil while the printed one holds
	since   time.Time
}

// discovery tells when the first discovery of the nodes is over. After that, reads of logs and hosts no longer count:
// they go on for as long as a node is in trouble, and its page cannot wait.
type discovery struct {
	complete int // snapshots since nothing was looked for
	began    time.Time
}

func (d *discovery) isOver(s *model.Snapshot) bool {
	const enough = 3
	d.began = cmp.Or(d.began, s.At)
	switch {
	case d.complete >= enough || s.At.Sub(d.began) >= collector.SettleLimit:
		return true
	case s.Discovering() || slices.ContainsFunc(s.Nodes, (*model.Node).Connecting):
		d.complete = 0
	case d.complete > 0 || !s.Looking:
		d.complete++
	}
	return d.complete >= enough
}

// changed reports whether v differs from the last printed verdict and is as well confirmed as that of a single check.
// Changes to its text alone are ignored, but not those to what an OK has not seen, or to whether
// its node is a member.
func (w *debouncer) changed(s *model.Snapshot, v verdict) bool {
	gaps := ""
	if v.code == exitOK && diagnosis.Caveats(s) != nil {
		gaps = strings.Join(s.Gaps(), ", ")
	}
	subject := s.Node(v.about.About)
	listed := subject != nil && judge.IsMember(subject)
	same := w.printed != nil && w.printed.code == v.code && w.printed.about == v.about && w.listed == listed
	if same && w.gaps == gaps {
		w.pending = nil
		return false
	}
	if w.pending == nil {
		w.pending, w.since = new(collector.Settling), s.At
	}
	if !w.pending.Done(s) && s.At.Sub(w.since) < collector.SettleLimit {
		return false
	}
	w.printed, w.gaps, w.listed, w.pending = &v, gaps, listed, nil
	return true
}
