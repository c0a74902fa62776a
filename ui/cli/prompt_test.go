//go:build linux

package cli

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestThePromptTellsAPasswordFromAHost(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	toml := program.File(t, "config.toml", "[clusters.shop]\nseeds = ['127.0.0.1:1']\n")
	address := program.ClosedPort(t)
	for _, c := range []struct {
		line, typed string
		connects    bool
	}{
		{"-p hunter2 " + address, "hunter2", false},
		{"-p hunter2 " + address, "", false},
		{"-p hunter2", "hunter2", false},
		{"-p " + address, "", true},
		{"-P 1 -p localhost " + address, "hunter2", true},
		{"-p shop", "shop", true},
	} {
		term := program.InTerminal(t,
			append([]string{"check", "--no-defaults", "--config", toml}, strings.Fields(c.line)...)...)
		term.Shows("Enter password")
		if _, err := term.Screen.WriteString(c.typed + "\n"); err != nil {
			t.Fatal(err)
		}
		term.WaitExit()
		if got := term.Text(); strings.Contains(got, "hunter2") || strings.Contains(got, "refused") != c.connects {
			t.Errorf("%s: %q", c.line, got)
		}
	}
}
