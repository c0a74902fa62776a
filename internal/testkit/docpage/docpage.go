// Package docpage keeps the generated parts of the manual equal to the code. A page marks such a part with the lines
// "<!-- generated: NAME -->" and "<!-- end -->".
package docpage

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Command rewrites all generated parts.
const Command = "go test ./docs ./actions ./ui/cli ./ui/config ./ui ./ui/serve/exporter -run Reference -update"

// Keep fails the test unless the named part of the page is text. With update, it writes the part instead.
func Keep(t testing.TB, path, name, text string, update bool) {
	t.Helper()
	begin, end := "<!-- generated: "+name+" -->\n", "<!-- end -->\n"
	before, rest, begun := strings.Cut(read(t, path), begin)
	old, after, ended := strings.Cut(rest, end)
	if !begun || !ended {
		t.Fatalf("%s lacks the lines %q and %q", path, begin, end)
	}
	text = "\n" + strings.TrimSpace(text) + "\n\n"
	switch {
	case old == text:
	case update:
		write(t, path, before+begin+text+end+after)
	default:
		t.Errorf("%s: the %s are not those of the code; run: %s", path, name, Command)
	}
}

func read(t testing.TB, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Head returns the first two lines of a table.
func Head(titles ...string) string {
	return Row(titles...) + strings.Repeat("|---", len(titles)) + "|\n"
}

// Row returns a line of a table.
func Row(cells ...string) string {
	escaped := make([]string, len(cells))
	for i, cell := range cells {
		escaped[i] = strings.ReplaceAll(cell, "|", `\|`)
	}
	return "| " + strings.Join(escaped, " | ") + " |\n"
}

// Code sets text as code.
func Code(text string) string { return "`" + text + "`" }

// Names returns a sorted list of names, each set as code.
func Names(names []string) string {
	return Code(strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), "`, `"))
}

// Plain escapes what Markdown would take for markup in a sentence.
func Plain(text string) string { return plain.Replace(text) }

var plain = strings.NewReplacer("<", `\<`, "*", `\*`, "~", `\~`, "\n", " ")
