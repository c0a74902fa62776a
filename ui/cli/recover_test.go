package cli

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

func TestRecoverNeedsATerminalOrADryRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"no terminal": {
			[]string{"recover", program.ClosedPort(t)},
			2,
			"needs a terminal; --dry-run prints the next step without one",
		},
		"JSON of a walkthrough": {[]string{"recover", "--json", "h"}, 2, "--json requires --dry-run"},
		"no yes in advance":     {[]string{"recover", "--yes", "h"}, 2, "--yes"},
		"an unknown host":       {[]string{"recover", "--dry-run", "nosuchhost.invalid"}, 3, "nosuchhost.invalid"},
		"an unknown cluster":    {[]string{"recover", "--dry-run", "nosuch.invalid", "other.invalid"}, 3, "unknown host"},
	} {
		if got := runCommand(t, c.args...); got.Code != c.code || !strings.Contains(got.Err, c.says) || got.Out != "" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestADryRunOfAClusterThatIsDownSaysWhatToDoByHand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, b := "127.0.0.1:43306", "127.0.0.1:43307"
		path := program.File(t, "config.toml", "[clusters.shop]\nseeds = [\""+a+"\", \""+b+"\"]\n")
		got := runWithDialer(t, refuse, "recover", "--dry-run", "--config", path, "shop")
		if got.Code != exitAsk || got.Err != "" {
			t.Fatalf("%+v", got)
		}
		for _, word := range []string{
			a, b, "pgrep", "all members are stopped", "--ssh", "LOST",
		} {
			if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), word) {
				t.Errorf("it does not say %q:\n%s", word, got.Out)
			}
		}
		for line := range strings.Lines(got.Out) {
			if len(strings.TrimRight(line, "\n")) > 100 {
				t.Errorf("a line of %d columns: %s", len(line), line)
			}
		}
		got = runWithDialer(t, refuse, "recover", "--dry-run", "--json", "--config", path, "shop")
		var m walkthrough.MoveJSON
		if err := json.Unmarshal([]byte(got.Out), &m); err != nil || got.Code != exitAsk || m.Version != 1 {
			t.Fatalf("%v %+v", err, got)
		}
		namesBoth := len(m.ByHand) == 2 && len(m.Found) == 2
		if m.Situation != "full-crash" || m.Kind != steps.Ask || !namesBoth {
			t.Errorf("%+v", got)
		}
	})
}
