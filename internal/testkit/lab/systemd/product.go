package systemd

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// Product is a galeratop, and what its manual tells a person to set up.
type Product struct {
	binary                           string
	sudoers, ssh, hostCommand, guard string
}

// Build returns the product of this checkout, or the one that GALERATOP_LAB_BINARY and GALERATOP_LAB_MANUAL name. It
// skips the test without root.
func Build(tb testing.TB) *Product {
	tb.Helper()
	tier.RequireRoot(tb)
	checkout, err := output(exec.CommandContext(tb.Context(), "go", "list", "-m", "-f", "{{.Dir}}"))
	if err != nil {
		tb.Fatal(err)
	}
	p, err := readManual(cmp.Or(os.Getenv("GALERATOP_LAB_MANUAL"), filepath.Join(checkout, "docs")))
	if err != nil {
		tb.Fatal(err)
	}
	p.binary = os.Getenv("GALERATOP_LAB_BINARY")
	if p.binary != "" {
		return p
	}
	p.binary = filepath.Join(tb.TempDir(), "galeratop")
	// Each test links it anew, and debug information doubles that time.
	build := exec.CommandContext(tb.Context(), "go", "build", "-ldflags=-s -w", "-o", p.binary, checkout)
	if _, err := output(build); err != nil {
		tb.Fatal(err)
	}
	return p
}

func readManual(dir string) (*Product, error) {
	p := &Product{}
	for _, part := range []struct {
		into       *string
		page, mark string
	}{
		{&p.sudoers, "reference/host-commands.md", "NOPASSWD"},
		{&p.ssh, "hosts.md", "Host db"},
		{&p.hostCommand, "hosts.md", "host_command"},
		{&p.guard, "change.md", "ExecStartPre="},
	} {
		page, err := os.ReadFile(filepath.Join(dir, part.page))
		if err != nil {
			return nil, err
		}
		*part.into = example(string(page), part.mark)
		if *part.into == "" {
			return nil, fmt.Errorf("%s has no example with %q", part.page, part.mark)
		}
	}
	_, value, _ := strings.Cut(p.hostCommand, "host_command")
	p.hostCommand = "host_command" + value
	return p, nil
}

// example returns the first block of code on a page that contains mark.
func example(page, mark string) string {
	for i, part := range strings.Split(page, "\n```") {
		if _, code, _ := strings.Cut(part, "\n"); i%2 == 1 && strings.Contains(code, mark) {
			return code + "\n"
		}
	}
	return ""
}

// output runs a command, and returns what it printed.
func output(cmd *exec.Cmd) (string, error) {
	var complaint strings.Builder
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	text := strings.TrimSpace(string(out))
	if err != nil {
		return text, fmt.Errorf("%.100q: %w: %s %s", cmd.Args[max(0, len(cmd.Args)-3):], err, text, &complaint)
	}
	return text, nil
}
