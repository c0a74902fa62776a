package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestDDLWithoutAJudgementIsUnknown(t *testing.T) {
	t.Parallel()
	for cause, args := range map[string][]string{
		"either":       nil,
		"--format":     {"--format", "xml"},
		"--max-stall":  {"--max-stall", "0s"},
		"USER@HOST":    {"--account", ""},
		"one file":     {"--file", "a", "--file", "b"},
		"no statement": {"--file", "-"},
		"UTF-16":       {"--file", program.File(t, "m.sql", "A\x00")},
		"refused":      {"-e", "DROP TABLE a.b"},
	} {
		got := runWithDialer(t, refuse, append([]string{"ddl", "127.0.0.1"}, args...)...)
		if got.Code != exitUnknown || !strings.Contains(got.Err, cause) {
			t.Errorf("%v: %+v", args, got)
		}
	}
}

func TestDDLEndsWithItsVerdictAndShowsNoSecret(t *testing.T) {
	t.Parallel()
	sim := simulate(t, demo.Options{})
	login := []string{"-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0]}
	for sql, code := range map[string]int{
		"USE shop": 0, "SET wsrep_on = OFF; CREATE USER a IDENTIFIED BY 'hunter2'": 2, "CRATE USER a IDENTIFIED BY 'hunter2'": 3,
	} {
		got := runWithDialer(t, sim.Dial, append([]string{"ddl", "--format", "json", "-e", sql}, login...)...)
		if got.Code != code || !strings.Contains(got.Out, `"line":1`) || strings.Contains(got.Out, "hunter2") {
			t.Errorf("%s: %+v", sql, got)
		}
	}
}

func TestDDLRepeatsNoPasswordInItsAdvice(t *testing.T) {
	for line, want := range map[string][]string{
		"-u me --password=hunter2 -e x db1": {"--user=me", "db1", "-p"},
		"mysql://me:hunter2@db1":            {"CLUSTER"},
	} {
		flags := newDDLCommand(nil, nil, sessionBuilder{}).Flags()
		if err := flags.Parse(strings.Fields(line)); err != nil || !slices.Equal(targetArguments(flags), want) {
			t.Errorf("%s: %q, %v", line, targetArguments(flags), err)
		}
	}
}
