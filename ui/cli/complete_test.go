package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestCompletionKnowsClustersScenariosThemesAndFormats(t *testing.T) {
	t.Parallel()
	toml := program.File(t, "config.toml",
		"[clusters.shop]\nseeds = [\"a\"]\npassword_command = [\"false\"]\n[clusters.blog]\nseeds = [\"b\"]\n")
	for line, want := range map[string][]string{
		"--config FILE sh":           {"shop"},
		"check --config FILE ":       {"blog", "shop"},
		"verify --config FILE b":     {"blog"},
		"check --config FILE shop ":  nil,
		"check --config FILE.absent": nil,
		"check --format ":            {"json", "nagios", "text"},
		"check --watch --format ":    {"json", "text"},
		"report --format ":           {"html", "json", "md"},
		"preflight --format j":       {"json"},
		"demo --scenario calm":       {"calm"},
		"demo --theme a":             {"auto"},
		"--theme co":                 {"colourblind", "contrast"},
	} {
		var got []string
		for offer := range strings.Lines(runCommand(t,
			strings.Split("__completeNoDesc "+strings.Replace(line, "FILE", toml, 1), " ")...).Out) {
			if !strings.HasPrefix(offer, ":") {
				got = append(got, strings.TrimSpace(offer))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q offers %q, not %q", line, got, want)
		}
	}
}
