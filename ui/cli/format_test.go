package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestEveryCommandWithMachineOutputTakesFormatJSON(t *testing.T) {
	without := strings.Fields("galeratop accept bundle config demo equal fleet forget help man replay rolling " +
		"salvage serve")
	absent := t.TempDir() + "/absent.toml" // ends a command before it connects
	for _, c := range commandsFrom(testRoot()) {
		name := c.Name()
		if c.Flag("format") == nil {
			exempt := slices.Contains(without, name) || c.Parent().Name() == "config"
			if !exempt || c.Flag("json") != nil {
				t.Errorf("%s has no --format", c.CommandPath())
			}
			continue
		}
		if c.ParseFlags([]string{"--format", "json"}) != nil || c.PreRunE(c, nil) != nil {
			t.Errorf("%s refuses --format json", name)
		}
		mistakes := []string{"--format xml"}
		if c.Flag("json") != nil {
			mistakes = append(mistakes, "--json --format text", "--format json --json=false")
		}
		if name == "record" {
			mistakes = append(mistakes, "--format json -o shop.gtr")
		}
		for _, flags := range mistakes {
			got := runCommand(t, append([]string{name, "--config", absent}, strings.Fields(flags)...)...)
			oneLine := got.Out == "" && strings.Count(got.Err, "\n") == 1
			if !oneLine || !strings.Contains(got.Err, "--format") || got.Code != runCommand(t, name, "--no-such-flag").
				Code {
				t.Errorf("%s %s: %+v", name, flags, got)
			}
		}
	}
}

func TestBothWaysToAskForJSONMeanTheSame(t *testing.T) {
	for flags, want := range map[string]bool{
		"": false, "--format text": false, "--json": true, "--format json": true, "--json --format json": true,
	} {
		var got bool
		c := &cobra.Command{}
		jsonFlags(c, &got)
		if c.ParseFlags(strings.Fields(flags)) != nil || c.PreRunE(c, nil) != nil || got != want {
			t.Errorf("%q is refused, or JSON is %v", flags, got)
		}
	}
}
