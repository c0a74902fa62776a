package cli

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestNagiosGetsOneLineOnStdoutForEveryError(t *testing.T) {
	nowhere := program.ClosedPort(t)
	for name, args := range map[string][]string{
		"bad option file":    {"--format", "nagios", "--defaults-file", program.File(t, "my.cnf", "[client\n")},
		"absent option file": {"--format", "nagios", "--defaults-file", t.TempDir() + "/a|b\nc"},
		"bad configuration":  {"--format", "nagios", "--config", program.File(t, "config.toml", "=")},
		"bad flag after":     {"--format", "nagios", "--bogus"},
		"bad flag before":    {"--bogus", "--format", "nagios"},
		"bad value before":   {"--timeout", "soon", "--format=nagios"},
		"watch":              {"--format", "nagios", "--watch"},
		"no terminal":        {"--format", "nagios", "--no-defaults", "-p"},
		"timeout":            {"--format", "nagios", "--no-defaults", "--timeout", "1ns"},
	} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{"check", nowhere}, args...)...)
		cmd.Env = []string{"GALERATOP_TEST_RUN=1", "HOME=" + t.TempDir()}
		out, _ := cmd.Output()
		line := string(out)
		plain := strings.Count(line, "\n") == 1 && !strings.Contains(line, "|")
		if code := cmd.ProcessState.ExitCode(); code != exitUnknown || !strings.HasPrefix(line, "GALERA UNKNOWN - ") || !plain {
			t.Errorf("%s: exit code %d, stdout %q", name, code, line)
		}
	}
}
