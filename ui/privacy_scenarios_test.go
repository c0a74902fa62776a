package ui

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"

	tea "charm.land/bubbletea/v2"
	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/bundle"
	"github.com/galeratop/galeratop/ui/console"
)

// TestPrivacyHidesAllSecretsAndNothingElseInEveryScenario plants a marker in every user, client host, statement and
// server message, and diagnoses the snapshots again.
func TestPrivacyHidesAllSecretsAndNothingElseInEveryScenario(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	quoting, showing := 0, 0
	for i, scenario := range testkit.ShortSample(demo.Scenarios()) {
		seed := uint64(i)
		t.Run(scenario.Name, func(t *testing.T) {
			p := &planted{markerSource: newMarkerSource(seed), all: playScenario(t, scenario.Name, seed), as: map[string]string{}}
			p.rewrite(p.plant)
			moments := p.diagnose()
			quoting += p.checkSentences(t, moments)
			p.checkFiles(t, moments)

			at := fullest(moments)
			open, private := p.tour(t, moments[at], false), p.tour(t, moments[at], true)
			if reveals(open, p.markers) != "" {
				showing++
			}
			p.checkNoWordIsLost(t, open, private)
			checkSameScreens(t, "in a replay", private, p.tour(t, replayed(t, moments[at:at+1])[0], true))
			p.rewrite(p.nameLikeOurWords)
			checkSameScreens(t, "with accounts named like our words", private, p.tour(t, p.diagnose()[at], true))
		})
	}
	if quoting == 0 || showing == 0 {
		t.Errorf("without privacy, %d sentences and the screens of %d scenarios have a marker: nothing was tested", quoting, showing)
	}
}

// playScenario returns the snapshots of a scenario's first minute.
func playScenario(t *testing.T, name string, seed uint64) (all []*model.Snapshot) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		sim, err := demo.Start(ctx, demo.Options{Portless: true, Scenario: name, Seed: seed, Threads: 12})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = sim.Close() }()
		hosts := inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
		c := collector.New(collector.Options{Seeds: sim.Addresses(), Driver: sim.Driver, Log: hosts.Log, Resolve: demo.NoSuchHost})
		go c.Run(ctx)
		for s := range c.Snapshots() {
			all = append(all, s)
		}
	})
	for _, s := range all {
		for _, n := range s.Nodes {
			if n.Sample != nil {
				n.Sample.Slow.Grants = nil // a recording has none, and its screens are compared with these
			}
		}
	}
	return all
}

// planted is a scenario with secrets.
type planted struct {
	*markerSource
	all   []*model.Snapshot
	as    map[string]string // what each text of a client or a server became, by kind and text
	named int               // accounts that are named like our words
}

// rewrite replaces each text of a client or a server, equal ones alike. Snapshots share readings, so it meets results too.
func (p *planted) rewrite(change func(kind model.MarkKind, text string) string) {
	done := map[string]string{}
	visit := func(kind model.MarkKind, texts ...*string) {
		for _, text := range texts {
			key := string(kind) + *text
			if done[key] == "" && *text != "" {
				done[key] = change(kind, *text)
				done[string(kind)+done[key]] = done[key]
			}
			*text = done[key]
		}
	}
	for _, s := range p.all {
		for i := range s.Outages {
			visit(model.MarkLogLine, &s.Outages[i].Line)
		}
		for _, n := range s.Nodes {
			if n.Failure != nil {
				visit(model.MarkMessage, &n.Failure.Text, &n.Failure.Reason)
			}
			if n.Exit != nil {
				visit(model.MarkLogLine, &n.Exit.Line)
			}
			if n.Sample != nil {
				visitSample(n.Sample, visit)
				visitLost(n, visit)
			}
		}
	}
	p.as = done
}

func visitSample(s *model.Sample, visit func(model.MarkKind, ...*string)) {
	visit(model.MarkMessage, &s.Processes.Error)
	for i := range s.Processes.Rows {
		row := &s.Processes.Rows[i]
		if !row.System() && row.User != demo.User {
			visit(model.MarkUser, &row.User)
			visit(model.MarkHost, &row.Host)
		}
		visit(model.MarkStatement, &row.Query)
		visit(model.MarkLabel, &row.State)
	}
	if r := s.Slow.Replication; r != nil {
		for i := range r.Sources {
			visit(model.MarkUser, &r.Sources[i].User)
			visit(model.MarkMessage, &r.Sources[i].IOError.Text, &r.Sources[i].SQLError.Text)
		}
	}
	if t := s.Slow.Tallies; t != nil {
		kinds := map[model.TallyKind]model.MarkKind{
			model.TallyAccount: model.MarkUser, model.TallyHost: model.MarkHost, model.TallyDigest: model.MarkStatement,
		}
		for i := range t.Rows {
			if kind, ok := kinds[t.Rows[i].Kind]; ok {
				visit(kind, &t.Rows[i].Name)
			}
		}
	}
}

func visitLost(n *model.Node, visit func(model.MarkKind, ...*string)) {
	if all := n.Deadlocks(); all != nil {
		for _, d := range all.Seen {
			for i := range d.Parties {
				visit(model.MarkUser, &d.Parties[i].User)
				visit(model.MarkHost, &d.Parties[i].Host)
				visit(model.MarkStatement, &d.Parties[i].Query, &d.Parties[i].Normal)
			}
		}
	}
	for i := range n.Suspects() {
		visit(model.MarkStatement, &n.Suspects()[i].Text)
	}
}

// plant leaves states as they are: rules recognise them by their text.
func (p *planted) plant(kind model.MarkKind, text string) string {
	switch kind {
	case model.MarkUser:
		return "us" + p.marker()
	case model.MarkHost:
		return "ho" + p.marker()
	case model.MarkStatement:
		return text + p.of(" /* # */", " '#'", " #")
	case model.MarkLabel:
		return text
	}
	return text + p.of(" for 'mon#'@'10.#'", ": Duplicate entry '#' for key 'a'")
}

// nameLikeOurWords renames the accounts, as far as there are words.
func (p *planted) nameLikeOurWords(kind model.MarkKind, text string) string {
	words := []string{"report", "node", "set", "Synced", "writes", "thread", "kill", "and"}
	if kind != model.MarkUser || p.named == len(words) {
		return text
	}
	p.named++
	return words[p.named-1]
}

// diagnose judges all snapshots anew, and returns the last one and those with a finding of a rule not seen before.
func (p *planted) diagnose() (moments []*model.Snapshot) {
	d, seen := diagnosis.NewDiagnosis(), map[string]bool{}
	for i, collected := range p.all {
		s, known := *collected, len(seen)
		s.Earlier = nil
		d.Next(&s)
		for j := range s.Findings {
			seen[s.Findings[j].Rule] = true
		}
		if len(seen) > known || i == len(p.all)-1 {
			moments = append(moments, &s)
		}
	}
	return moments
}

// fullest returns the index of the last moment whose findings quote the most.
func fullest(moments []*model.Snapshot) (at int) {
	most := 0
	for i, s := range moments {
		size := len(s.Findings)
		for j := range s.Findings {
			size += len(s.Findings[j].Marks)
		}
		if size >= most {
			at, most = i, size
		}
	}
	return at
}

// quoted returns what clients and servers said, the longest first, also as far as sentences quote it.
func (p *planted) quoted() (all []string) {
	for text := range maps.Values(p.as) {
		all = append(all, text, model.Printable(text, 200), model.Printable(text, 160), model.Printable(text, 100),
			model.Printable(strings.ReplaceAll(text, "`", ""), 80), model.Printable(strings.ReplaceAll(text, "`", ""), 60))
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return slices.Compact(all)
}

func sentencesOf(s *model.Snapshot) []string {
	all := []string{s.Headline.Text}
	for i := range s.Findings {
		for _, text := range s.Findings[i].Texts() {
			all = append(all, *text)
		}
	}
	for i := range s.Events {
		all = append(all, s.Events[i].Text)
	}
	return all
}

// checkSentences expects that redaction changes nothing but what was quoted, which it finds without the marks. It returns
// the number of sentences with a marker.
func (p *planted) checkSentences(t *testing.T, moments []*model.Snapshot) (quoting int) {
	t.Helper()
	quoted, r := p.quoted(), privacy.NewRedactor()
	for _, s := range moments {
		private := sentencesOf(r.Snapshot(s))
		for i, open := range sentencesOf(s) {
			if reveals(open, p.markers) != "" {
				quoting++
			}
			if open == private[i] {
				continue
			}
			own := open
			for _, text := range quoted {
				own = strings.ReplaceAll(own, text, "\x00")
			}
			if !regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(own), "\x00", ".+") + "$").MatchString(private[i]) {
				t.Errorf("own words changed:\n%s\n%s", open, private[i])
			}
		}
	}
	return quoting
}

// checkFiles looks at redacted snapshots, which are what check and record print, and into a bundle with its recording.
func (p *planted) checkFiles(t *testing.T, moments []*model.Snapshot) {
	t.Helper()
	files, r := bundled(t, moments), privacy.NewRedactor()
	for _, s := range moments {
		private := r.Snapshot(s)
		text, err := json.Marshal([]any{private, private.Events})
		if err != nil {
			t.Fatal(err)
		}
		files["the snapshots"] += string(text)
	}
	for name, text := range files {
		if m := reveals(text, p.markers); m != "" {
			at := max(strings.Index(text, m), 0)
			t.Errorf("%s: %s", name, text[max(at-100, 0):min(at+50, len(text))])
		}
		if mark.Plain(text) != text {
			t.Errorf("%s: a draft was not split", name)
		}
	}
}

// bundled returns the files of a bundle by their names, the recording unpacked.
func bundled(t *testing.T, moments []*model.Snapshot) map[string]string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "bundle.tar.gz")
	_, err := bundle.Write(t.Context(), path, bundle.Source{Past: slices.Values(moments)})
	must(err)
	in, err := os.Open(path)
	must(err)
	defer func() { _ = in.Close() }()
	zip, err := gzip.NewReader(in)
	must(err)
	files := map[string]string{}
	for archive := tar.NewReader(zip); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		must(err)
		text, err := io.ReadAll(archive)
		must(err)
		if strings.HasSuffix(h.Name, ".gtr") {
			text, err = zstd.DecodeTo(nil, text)
			must(err)
		}
		files[h.Name] = string(text)
	}
}

// tour returns all screens and copied text of a moment: the panes, the explanations, a kill and a node's actions.
// Privacy is switched on only after the console has seen the snapshot.
func (p *planted) tour(t *testing.T, s *model.Snapshot, private bool) string {
	t.Helper()
	v := &privacyTour{t: t, r: p.markerSource}
	v.s = staticShell(t, nil, console.Options{FakeRunner: markedRunner{p.markerSource}}, 0)
	v.s.Update(tea.WindowSizeMsg{Width: 160, Height: 50})
	v.s.Now = func() time.Time { return s.At }
	v.s.addSnapshot(s)
	v.s.Privacy = private
	v.Press("1", "v")
	for range s.Findings {
		v.Press("y", "Down")
	}
	v.Press("Esc", "2", "a", "Esc", "3", "5", "6", "8", "9", "4", "Home", "y", "X", "Esc", "Esc")
	all := v.frames.String() + v.copied
	if m := reveals(v.copied, p.markers); private && m != "" {
		t.Errorf("%s was copied", m)
	}
	if mark.Plain(all) != all {
		t.Error("a draft was not split")
	}
	return all
}

// checkNoWordIsLost expects every word of the open screens on the private ones, unless a client or a server said it.
func (p *planted) checkNoWordIsLost(t *testing.T, open, private string) {
	t.Helper()
	kept := private + strings.Join(p.quoted(), " ")
	words := strings.FieldsFunc(open, func(r rune) bool { return !unicode.IsLetter(r) })
	slices.Sort(words)
	for _, w := range slices.Compact(words) {
		if !strings.Contains(kept, w) {
			t.Errorf("with privacy, no screen says %q", w)
		}
	}
}

var pseudonym = regexp.MustCompile(`user-\w*`)

// checkSameScreens compares two tours, apart from the pseudonyms of accounts.
func checkSameScreens(t *testing.T, when, want, got string) {
	t.Helper()
	a, b := strings.Split(want, "\n"), strings.Split(got, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] && pseudonym.ReplaceAllString(a[i], "") != pseudonym.ReplaceAllString(b[i], "") {
			t.Errorf("%s:\nwant %s\n got %s", when, a[i], b[i])
			return
		}
	}
}
