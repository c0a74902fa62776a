package docs

import (
	"encoding/json"
	"flag"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/themes"
)

var update = flag.Bool("update", false, "write the generated parts of the pages anew")

func TestReferenceOfFindings(t *testing.T) {
	var examples []model.Finding
	if err := json.Unmarshal([]byte(read(t, "../testdata/findings.json")), &examples); err != nil {
		t.Fatal(err)
	}
	usual := map[string]model.Level{}
	for _, r := range diagnosis.Rules() {
		usual[r.ID] = r.Level
	}
	if len(examples) != len(usual) {
		t.Fatalf("%d rules have %d examples; run: go test ./model/diagnosis -update", len(usual), len(examples))
	}
	var text strings.Builder
	text.WriteString(docpage.Head("id", "level", "example"))
	for _, f := range examples {
		level := f.Level.String()
		if l := usual[f.Rule]; l != model.LevelOK && l != f.Level {
			level = min(l, f.Level).String() + " to " + max(l, f.Level).String()
		}
		text.WriteString(docpage.Row(docpage.Code(f.Rule), level, docpage.Plain(f.Title)))
	}
	docpage.Keep(t, "reference/findings.md", "findings", text.String(), *update)
}

func TestReferenceOfThemes(t *testing.T) {
	var listed []string
	for _, cells := range tableRows(section(t, "configure.md", "## Themes")) {
		listed = append(listed, strings.Trim(cells[0], "`"))
	}
	sameNames(t, "the themes in configure.md", listed, append(themes.Names(), "auto"))
}

func TestReferenceOfJSONFields(t *testing.T) {
	var listed []string
	for _, cells := range tableRows(section(t, "reference/output.md", "### JSON of preflight")) {
		listed = append(listed, strings.Trim(cells[0], "`"))
	}
	sameNames(t, "the fields of preflight", listed, jsonFields[preflight.Verdict]())

	audit := read(t, "reference/audit.md")
	for _, name := range jsonFields[actions.AuditLine]() {
		if !strings.Contains(audit, "`"+name+"`") && !strings.Contains(audit, "`"+name+".") {
			t.Errorf("audit.md does not describe the field %s", name)
		}
	}
}

// The ids of doctor are in no list, so they are read from its source.
func TestTheManualHasEachIDOfDoctor(t *testing.T) {
	id := regexp.MustCompile(`(?:\b(?:ID|id): +|resources\.\w+: +\{\s*)"([a-z-]+)"`)
	files, err := filepath.Glob("../collector/doctor/*.go")
	if err != nil {
		t.Fatal(err)
	}
	listed, found := section(t, "reference/checks.md", "## doctor"), 0
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		for _, m := range id.FindAllStringSubmatch(read(t, file), -1) {
			found++
			if !strings.Contains(listed, docpage.Code(m[1])) {
				t.Errorf("checks.md lacks the id %s of %s", m[1], file)
			}
		}
	}
	if found < 30 {
		t.Errorf("only %d ids were recognised", found)
	}
}

func jsonFields[T any]() (names []string) {
	for field := range reflect.TypeFor[T]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" && name != "-" {
			names = append(names, name)
		}
	}
	return names
}

func sameNames(t *testing.T, what string, got, want []string) {
	t.Helper()
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("%s are\n%q, want\n%q", what, got, want)
	}
}

// section returns the text from a heading to the next one.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(read(t, page), "\n"+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", page, heading)
	}
	text, _, _ := strings.Cut(rest, "\n#")
	return text
}

// tableRows returns the cells of the first table in text, without its head.
func tableRows(text string) (rows [][]string) {
	_, body, _ := strings.Cut(text, "---|\n")
	for line := range strings.Lines(body) {
		if !strings.HasPrefix(line, "| ") {
			break
		}
		rows = append(rows, strings.Split(strings.Trim(line, "| \n"), " | "))
	}
	return rows
}
