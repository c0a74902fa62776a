package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/testkit/promise"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

const promisesDir = "../../testdata/promises/"

func testRoot() *cobra.Command {
	a := New(Setup{})
	return newRootCommand(a.std, a.res, a.sessions)
}

func commandsFrom(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		all = append(all, commandsFrom(sub)...)
	}
	return all
}

func TestPromisedCommandsAndFlags(t *testing.T) {
	var today []string
	for _, c := range commandsFrom(testRoot()) {
		today = append(today, c.CommandPath())
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			name := c.CommandPath() + " --" + f.Name
			today = append(today, fmt.Sprintf("%s %s, by default %q, without a value %q", name, f.Value.Type(), f.DefValue, f.NoOptDefVal))
			if f.Shorthand != "" {
				today = append(today, name+" is -"+f.Shorthand)
			}
		})
	}
	for name := range checkFormats {
		today = append(today, "galeratop check --format="+name)
	}
	for name := range changeFormats {
		today = append(today, "galeratop check --watch --format="+name)
	}
	for name := range reportFormats {
		today = append(today, "galeratop report --format="+name)
	}
	for name := range preflightFormats {
		today = append(today, "galeratop preflight --format="+name)
	}
	promise.Keep(t, promisesDir+"commands.txt", today)
}

func TestPromisedJSONFields(t *testing.T) {
	today := promise.Fields[model.Snapshot]("snapshot", "json")
	for _, d := range documents {
		today = append(today, d.fields...)
	}
	promise.Keep(t, promisesDir+"json.txt", today)
}

func reportIDs() []string {
	ids := slices.Concat(check.IDs(schema.Checks), check.IDs(servers.Checks), check.IDs(servers.QueryChecks))
	for _, k := range report.ChangeKinds {
		ids = append(ids, k.ID)
	}
	return ids
}

func TestPromisedIDs(t *testing.T) {
	var today []string
	for _, r := range diagnosis.Rules() {
		today = append(today, "rule "+r.ID)
	}
	for _, id := range reportIDs() {
		today = append(today, "report "+id)
	}
	for _, s := range recovery.Situations {
		today = append(today, "situation "+s.ID)
	}
	promise.Keep(t, promisesDir+"ids.txt", today)
}

func TestPromisedExitCodes(t *testing.T) {
	today := []string{
		fmt.Sprint("ok: ", exitOK), fmt.Sprint("failed: ", exitFailed), fmt.Sprint("usage: ", exitUsage),
		fmt.Sprint("no answer: ", exitNoAnswer), fmt.Sprint("unknown: ", exitUnknown),
	}
	for level, code := range exitCodeOf {
		today = append(today, fmt.Sprintf("check, report and verify at level %v: %d", level, code))
	}
	for kind, code := range recoverCodes {
		today = append(today, fmt.Sprintf("recover and rolling at a step of kind %v: %d", kind, code))
	}
	for _, k := range preflight.Kinds {
		today = append(today, fmt.Sprintf("preflight with verdict %v: %d", k.Kind, k.Code))
	}
	for _, c := range commandsFrom(testRoot()) {
		args := strings.Fields(c.CommandPath() + " --no-such-flag")[1:]
		code := New(Setup{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}).Run(t.Context(), args)
		today = append(today, fmt.Sprintf("%s with a wrong flag: %d", c.CommandPath(), code))
	}
	promise.Keep(t, promisesDir+"exit-codes.txt", today)
}
