package balancers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// resolvedWithin covers the return of a node, the quiet time, and the minute by which an alert outlasts its problem.
// An alert that lasts longer has been renewed by a later chore.
const resolvedWithin = 2 * time.Minute

// incident is trouble that the round causes, and that must page.
type incident struct {
	name  string
	rules []string // that may report it; for an alert without a rule, its name
	began time.Time
	cured time.Time // zero while it lasts
}

// page is a message that a webhook has accepted.
type page struct {
	key, rule, severity string
	resolved            bool
	at                  time.Time
}

func (p page) String() string {
	change := "fires"
	if p.resolved {
		change = "is resolved"
	}
	return fmt.Sprintf("%s %s (%s) %s", p.at.Format(time.TimeOnly), p.key, p.severity, change)
}

// webhook records the pages of one sender. It refuses a request now and then, but never two in a row.
type webhook struct {
	t           *testing.T
	sender, url string

	mutex   sync.Mutex
	random  *rand.Rand
	refused bool // the last request
	pages   []page
}

func startWebhook(t *testing.T, sender string, seed uint64, parse func(*json.Decoder) ([]page, error)) *webhook {
	w := &webhook{t: t, sender: sender, random: rand.New(rand.NewPCG(seed, 0))}
	server := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		pages, err := parse(json.NewDecoder(request.Body))
		if err != nil {
			t.Errorf("%s: want JSON: %v", sender, err)
		}
		answer.WriteHeader(w.receive(pages))
	}))
	t.Cleanup(server.Close)
	w.url = server.URL
	return w
}

func (w *webhook) receive(pages []page) (status int) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.refused = !w.refused && w.random.IntN(3) == 0
	if w.refused {
		w.t.Log("503 to", w.sender, pages)
		return http.StatusServiceUnavailable
	}
	w.t.Log("PAGE from", w.sender, pages)
	w.pages = append(w.pages, pages...)
	return http.StatusOK
}

func parsePagerDuty(body *json.Decoder) ([]page, error) {
	var event struct {
		Key     string `json:"dedup_key"`
		Action  string `json:"event_action"`
		Payload struct{ Severity string }
	}
	err := body.Decode(&event)
	rule, _, _ := strings.Cut(strings.TrimPrefix(event.Key, "galeratop/shop/"), "/")
	return []page{{event.Key, rule, event.Payload.Severity, event.Action == "resolve", time.Now()}}, err
}

func parseAlertmanager(body *json.Decoder) (pages []page, err error) {
	var group struct {
		Alerts []struct {
			Status string
			Labels struct{ Alertname, Rule, Node, Severity string }
		}
	}
	err = body.Decode(&group)
	for _, alert := range group.Alerts {
		labels := alert.Labels
		key := strings.TrimRight(labels.Alertname+"/"+labels.Rule+"/"+labels.Node, "/")
		rule := cmp.Or(labels.Rule, labels.Alertname)
		pages = append(pages, page{key, rule, labels.Severity, alert.Status == "resolved", time.Now()})
	}
	return pages, err
}

func (w *webhook) all() []page {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return slices.Clone(w.pages)
}

func (i *incident) owns(p page) bool { return slices.Contains(i.rules, p.rule) && p.at.After(i.began) }

func (w *webhook) about(i *incident) []page {
	return slices.DeleteFunc(w.all(), func(p page) bool { return !i.owns(p) })
}

// fires reports whether a page about an incident is not resolved yet.
func (w *webhook) fires(i *incident) bool {
	open := map[string]bool{}
	for _, p := range w.about(i) {
		open[p.key] = true
		if p.resolved {
			delete(open, p.key)
		}
	}
	return len(open) > 0
}

func (w *webhook) awaitPage(i *incident) {
	for len(w.about(i)) == 0 && time.Since(i.began) < time.Minute {
		time.Sleep(200 * time.Millisecond)
	}
}

// awaitEnd returns at once for an incident that is not cured.
func (w *webhook) awaitEnd(i *incident) {
	for w.fires(i) && time.Since(i.cured) < resolvedWithin {
		time.Sleep(200 * time.Millisecond)
	}
}

// judge fails the round unless each incident has paged as it should, and nothing else has.
func (w *webhook) judge(incidents []*incident) {
	for _, p := range w.all() {
		if !slices.ContainsFunc(incidents, func(i *incident) bool { return i.owns(p) }) {
			w.t.Errorf("%s: want no page without an incident, got: %v", w.sender, p)
		}
	}
	for _, i := range incidents {
		w.judgeIncident(i)
	}
}

func (w *webhook) judgeIncident(i *incident) {
	pages := w.about(i)
	want := func(what string) { w.t.Errorf("%s, %s: want %s, got %v", w.sender, i.name, what, pages) }
	if len(pages) == 0 {
		want("a page")
		return
	}
	delay, last := pages[0].at.Sub(i.began), pages[len(pages)-1]
	testkit.Within(w.t, "until "+w.sender+" pages for "+i.name, delay, time.Minute)
	if !isOneProblem(pages) {
		want("one page, and another only if it becomes critical")
	}
	switch {
	case i.cured.IsZero():
		if !w.fires(i) {
			want("it to fire still")
		}
	case w.fires(i), last.at.Before(i.cured):
		want("it to be resolved after its cure")
	default:
		testkit.Within(w.t, "until "+w.sender+" resolves "+i.name, last.at.Sub(i.cured), resolvedWithin)
	}
}

// isOneProblem reports whether pages fire once, or as a warning and then as critical. The second keeps the key of the
// first, except in Prometheus, where it is another alert.
func isOneProblem(pages []page) bool {
	fired := slices.DeleteFunc(slices.Clone(pages), func(p page) bool { return p.resolved })
	if len(fired) != 2 {
		return len(fired) == 1
	}
	first, second := fired[0], fired[1]
	isAlert := strings.HasPrefix(first.key, "Galera")
	return first.severity == "warning" && second.severity == "critical" && (isAlert || first.key == second.key)
}

// Each alert is a group of its own, so that none waits for another.
const alertmanagerConfig = `route: { receiver: test, group_by: ["..."], group_wait: 0s, group_interval: 2s }
receivers: [{ name: test, webhook_configs: [{ url: %q }] }]
`

const prometheusConfig = `rule_files: [%q]
alerting: { alertmanagers: [{ static_configs: [{ targets: [%q] }] }] }
scrape_configs:
  - { job_name: galeratop, honor_labels: true, scrape_interval: 2s, static_configs: [{ targets: [%q] }] }
`

// startPrometheus lets Prometheus scrape serve, and sends the packaged alerts through Alertmanager to a webhook.
func startPrometheus(t *testing.T, serve, webhookURL string) {
	rules, err := filepath.Abs("../../../packaging/monitoring/alerts.yml")
	must(t, err)
	alertmanager := startListener(t, "prometheus-alertmanager", fmt.Sprintf(alertmanagerConfig, webhookURL),
		"--storage.path="+t.TempDir(), "--cluster.listen-address=")
	startListener(t, "prometheus", fmt.Sprintf(prometheusConfig, rules, alertmanager, serve),
		"--storage.tsdb.path="+t.TempDir())
}

func startListener(t *testing.T, name, config string, flags ...string) (address string) {
	address = daemon.FreeAddress(t)
	listens := func() bool {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	}
	argv := []string{name, "--config.file=" + program.File(t, "config.yml", config), "--web.listen-address=" + address}
	daemon.Start(t, name, listens, append(argv, flags...)...)
	return address
}
