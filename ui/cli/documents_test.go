package cli

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/promise"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/ui/cli/top"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/fleet"
	"github.com/galeratop/galeratop/ui/pager"
)

// document is a JSON format that galeratop writes for other programs.
type document struct {
	name   string // of its schema, and in testdata/promises
	source string // the command or the file that has it
	root   reflect.Type
	fields []string
}

func documentOf[T any](name, source string) document {
	return document{name, source, reflect.TypeFor[T](), promise.Fields[T](name, "json")}
}

func (d document) path() string { return "../../docs/schemas/" + d.name + ".json" }

// firstMove has the fields of a move. The library refuses a type that contains itself.
type firstMove walkthrough.MoveJSON

// documents lists all formats but the snapshot.
var documents = []document{
	documentOf[fleetJSON]("check-all", "check --all"),
	documentOf[verdictChange]("watch", "check --watch"),
	documentOf[ddlimpact.Report]("ddl", "ddl"),
	documentOf[examined]("doctor", "doctor"),
	documentOf[explained]("explain", "explain"),
	documentOf[timeline.Account]("logs", "logs"),
	documentOf[preflight.Verdict]("preflight", "preflight"),
	documentOf[firstMove]("move", "recover"),
	documentOf[report.Document]("report", "report"),
	documentOf[report.Fleet]("report-all", "report --all"),
	documentOf[top.Ranking]("top", "top"),
	documentOf[verify.Result]("verify", "verify"),
	documentOf[writeset.Summary]("writes", "writes"),
	documentOf[pager.Event]("on_finding", "on_finding"),
	documentOf[actions.AuditLine]("audit", "audit log"),
	documentOf[salvage.List]("held-back", "held-back.json"),
	documentOf[model.Event]("event", "events of a recording"),
}

// spelled describes a number that JSON has as a word. Its values run from 0 to last.
func spelled[T interface {
	~int
	fmt.Stringer
}](last T) *jsonschema.Schema {
	var words []string
	for value := range int(last) + 1 {
		words = append(words, T(value).String())
	}
	return &jsonschema.Schema{Type: "string", Description: strings.Join(words, ", ")}
}

func TestEachDocumentHasItsSchema(t *testing.T) {
	for _, d := range documents {
		known := typeSchemas{
			reflect.TypeFor[model.Snapshot]():       {Ref: "../snapshot.schema.json"},
			reflect.TypeFor[model.Finding]():        {Ref: "../snapshot.schema.json#/properties/findings/items"},
			reflect.TypeFor[walkthrough.MoveJSON](): {Ref: "#"},
			reflect.TypeFor[json.RawMessage]():      {},
			reflect.TypeFor[ddl.Algorithm]():        spelled(ddl.Copy),
			reflect.TypeFor[ddlimpact.Verdict]():    spelled(ddlimpact.Dangerous),
			reflect.TypeFor[fleet.Status]():         spelled(fleet.Unknown),
		}
		keepSchema(t, d.path(), schemaOf(t, d.root, "galeratop: "+d.source, known))
	}
}

func TestEachCommandThatPrintsJSONHasASchema(t *testing.T) {
	sources := []string{"check", "record"} // these print snapshots
	for _, d := range documents {
		sources = append(sources, d.source)
	}
	for _, c := range commandsFrom(testRoot()) {
		format := c.Flags().Lookup("format")
		if format != nil && strings.Contains(format.Usage, "json") && !slices.Contains(sources, c.Name()) {
			t.Errorf("%s prints JSON, but is not among the documents", c.Name())
		}
	}
}

func TestTheSchemasMatchRealOutput(t *testing.T) {
	for name, args := range map[string][]string{
		"doctor": {"doctor"},
		"move":   {"recover", "--dry-run"},
		"report": {"report"},
		"top":    {"top", "--for", "2s"},
	} {
		t.Run(name, func(t *testing.T) {
			schema := loadSchema(t, document{name: name}.path())
			synctest.Test(t, func(t *testing.T) {
				sim := simulate(t, demo.Options{Threads: 4, Seed: 1})
				login := []string{"--format", "json", "-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0]}
				got := runWithDialer(t, sim.Dial, slices.Concat(args, login)...)
				var printed map[string]any
				if err := json.Unmarshal([]byte(got.Out), &printed); err != nil {
					t.Fatalf("%v: %+v", err, got)
				}
				if err := schema.Validate(printed); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestReferenceOfSchemasAndIDs(t *testing.T) {
	const pages = "../../docs/reference/"
	links := []string{"[check and record](../snapshot.schema.json)"}
	for _, d := range documents {
		links = append(links, fmt.Sprintf("[%s](../schemas/%s.json)", d.source, d.name))
	}
	docpage.Keep(t, pages+"output.md", "schemas", strings.Join(links, ",\n"), *program.Update)

	var situations []string
	for _, s := range recovery.Situations {
		situations = append(situations, s.ID)
	}
	docpage.Keep(t, pages+"output.md", "situations", docpage.Names(situations), *program.Update)
	docpage.Keep(t, pages+"checks.md", "ids of the report", docpage.Names(reportIDs()), *program.Update)
}
