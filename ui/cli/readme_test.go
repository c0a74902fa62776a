package cli

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// printedRun is a command of the manual, the cluster that it meets, and what has to come of it.
type printedRun struct {
	line, scenario string
	shows, quit    string
	code           int
}

func TestTheCommandsOfTheReadmeAndTheEmergencyPageWork(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	runs := []printedRun{
		{line: "help emergency", shows: "cluster is down"},
		{line: "help PAGE", shows: "host_command"},
		{line: "help recover.md", shows: "galera.cache"},
		{line: "demo", shows: "Synced", quit: "q"},
		{line: "-u galeratop -p db1.shop", shows: "db3", quit: "q"},
		{line: "doctor -u galeratop -p db1.shop", shows: "db3", code: exitUnknown}, // the simulator has no accounts to examine
		{line: "recover --ssh db1", scenario: "full-crash", shows: "is each stopped", quit: "q\n", code: exitFailed},
		{line: "recover --ssh db1", scenario: "no-primary", shows: "is dead", quit: "q\n", code: exitFailed},
		{line: "recover --ssh db1", scenario: "split-brain", shows: "Split brain", quit: "q\n", code: exitFailed},
		{line: "--ssh db1", scenario: "ddl-stall", shows: "ALTER", quit: "q"},
		{line: "top --ssh --since 02:50 --until 03:10 db1", shows: "orders"},
		{line: "salvage -o lost", shows: "recover", code: exitUsage}, // nothing was saved
		{line: "logs --ssh db1", shows: "'foo="},
		{line: "verify --ssh db1", shows: "are equal", code: 1}, // one table is MyISAM
	}
	printed := program.PrintedCommands(t, "../../README.md", "../../docs/emergency.md")
	for _, line := range printed {
		if !slices.ContainsFunc(runs, func(r printedRun) bool { return r.line == line }) {
			t.Errorf("nothing here runs: galeratop %s", line)
		}
	}
	for _, r := range runs {
		if !slices.Contains(printed, r.line) {
			t.Errorf("no page has: galeratop %s", r.line)
		}
		t.Run(strings.TrimSpace(r.line+" "+r.scenario), func(t *testing.T) {
			t.Parallel()
			if strings.HasPrefix(r.line, "help ") {
				r.tryHelp(t)
			} else {
				r.try(t)
			}
		})
	}
}

func (r printedRun) tryHelp(t *testing.T) {
	t.Helper()
	args := strings.Fields(strings.ReplaceAll(r.line, "PAGE", "hosts"))
	if got := runCommand(t, args...); got.Code != exitOK || !strings.Contains(got.Out, r.shows) {
		t.Errorf("want %q, got %+v", r.shows, got)
	}
}

// try types the command into a terminal. Only the names of hosts, files and the account are replaced.
func (r printedRun) try(t *testing.T) {
	t.Helper()
	sim, err := demo.Start(t.Context(), demo.Options{Scenario: r.scenario, Threads: 4, Seed: 1})
	must(t, err)
	t.Cleanup(func() { _ = sim.Close() })
	sim.Advance(25 * time.Second) // into the incident

	here := strings.NewReplacer("db1,db2,db3", strings.Join(sim.Addresses(), ","), "db1.shop", sim.Addresses()[0], "galeratop", sim.User(),
		"db1.err", program.File(t, "db1.err", failedStart), "db3.err", program.File(t, "db3.err", failedStart),
		"slow.log", program.File(t, "slow.log",
			"# Query_time: 2  Lock_time: 0\nSET timestamp=1700000000;\nSELECT * FROM orders;\n"))
	// The simulator has no ssh. TestUnderSystemdTheEmergencyPageWorksAsPrinted has.
	withoutSSH := strings.NewReplacer("logs --ssh db1", "logs db1.err db3.err",
		"top --ssh --since 02:50 --until 03:10 db1", "top slow.log", "--ssh db1", "db1,db2,db3")
	args := strings.Fields(withoutSSH.Replace(r.line))
	for i := range args {
		args[i] = here.Replace(args[i])
	}
	home, asks := t.TempDir(), slices.Contains(args, "-p")
	if !asks {
		must(t, os.WriteFile(home+"/.my.cnf", []byte("[client]\nuser="+sim.User()+"\npassword="+sim.Password()+"\n"), 0o600))
	}
	x := program.InTerminalWith(t, []string{"HOME=" + home, "XDG_CONFIG_HOME=" + home, "XDG_STATE_HOME=" + home}, args...)
	if asks {
		x.Shows("Enter password: ")
		_, _ = x.Screen.WriteString(sim.Password() + "\n")
	}
	x.Shows(r.shows)
	x.Wait("to end", func() bool {
		_, _ = x.Screen.WriteString(r.quit) // again and again: what is typed ahead of a question does not count
		return len(x.Done) > 0
	})
	if code := x.WaitExit(); code != r.code {
		t.Errorf("exit code %d, want %d:\n%s", code, r.code, x.Text())
	}
}
