package exporter

import (
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/promise"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var update = flag.Bool("update", false, "write the manual's list of metrics anew")

const (
	manualFile    = "../../../docs/reference/metrics.md"
	alertsFile    = "../../../packaging/monitoring/alerts.yml"
	alertTests    = "../../../packaging/monitoring/alerts_test.yml"
	dashboardFile = "../../../packaging/monitoring/dashboard.json"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestReferenceOfMetrics(t *testing.T) {
	var table strings.Builder
	table.WriteString(docpage.Head("metric", "labels", "meaning"))
	for _, f := range families() {
		table.WriteString(docpage.Row(docpage.Code(f.fullName()), strings.Join(f.labels, ", "), docpage.Plain(f.help)))
	}
	docpage.Keep(t, manualFile, "metrics", table.String(), *update)
}

func TestEveryAlertIsTestedAndInTheManual(t *testing.T) {
	alerts := regexp.MustCompile(`- alert: (\w+)`).FindAllStringSubmatch(read(t, alertsFile), -1)
	if len(alerts) == 0 {
		t.Fatal("no alert was recognised")
	}
	for _, m := range alerts {
		if !strings.Contains(read(t, manualFile), "| `"+m[1]+"` |") || !strings.Contains(read(t, alertTests), `alertname="`+m[1]+`"`) {
			t.Errorf("%s is not in the manual, or fires in no test", m[1])
		}
	}
}

// dashboardQueries returns the panels' queries by the panel's title and the query's letter.
func dashboardQueries(t *testing.T) map[string]string {
	t.Helper()
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ RefID, Expr string }
		}
	}
	if err := json.Unmarshal([]byte(read(t, dashboardFile)), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("%d panels: %v", len(dashboard.Panels), err)
	}
	queries := map[string]string{}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries[panel.Title+" "+target.RefID] = target.Expr
		}
	}
	return queries
}

var (
	selector = regexp.MustCompile(`(galeratop[_:]\w+)(?:\{([^}]*)\})?`)
	matcher  = regexp.MustCompile(`(\w+)[=!][=~]?["']?([^"',]*)`)
)

// recorded has, for each recording rule, the metric whose labels it keeps.
var recorded = map[string]string{
	"galeratop:incident":               "galeratop_incident",
	"galeratop:problem":                "galeratop_problem",
	"galeratop:problem_without_margin": "galeratop_problem",
}

// A query with a wrong name is no error to Prometheus: its alert would just never fire.
func TestAlertsAndPanelsNameOnlyWhatExists(t *testing.T) {
	texts := []string{read(t, alertsFile), read(t, alertTests)}
	for _, query := range dashboardQueries(t) {
		texts = append(texts, query)
	}
	for _, m := range selector.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
		name := cmp.Or(recorded[m[1]], m[1])
		i := slices.IndexFunc(families(), func(f family) bool { return f.fullName() == name })
		if i < 0 {
			t.Errorf("%s: no such metric", m[0])
			continue
		}
		for _, pair := range matcher.FindAllStringSubmatch(m[2], -1) {
			label, values := pair[1], strings.Split(pair[2], "|")
			if label != "cluster" && label != "instance" && !slices.Contains(families()[i].labels, label) {
				t.Errorf("%s: no label %s", m[0], label)
			}
			if label == "rule" && slices.ContainsFunc(values, isNoRule) {
				t.Errorf("%s: no such rule", m[0])
			}
		}
	}
}

func isNoRule(id string) bool {
	return !slices.ContainsFunc(diagnosis.Rules(), func(r rule.Rule) bool { return r.ID == id })
}

func TestPromisedMetrics(t *testing.T) {
	var today []string
	for _, f := range families() {
		today = append(today, f.fullName())
		for _, label := range f.labels {
			today = append(today, f.fullName()+" "+label)
		}
	}
	promise.Keep(t, "../../../testdata/promises/metrics.txt", today)
}
