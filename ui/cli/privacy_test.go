package cli

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

// literal marks a client's statement.
const literal = "740119283"

// clusterWithClient starts a simulated cluster with a client that runs a marked statement until the test ends.
func clusterWithClient(t *testing.T) *demo.Cluster {
	t.Helper()
	sim := simulate(t, demo.Options{Threads: 6, Seed: 1})
	db := actiontest.Client(t, sim, 1)
	ctx := t.Context()
	go func() { _, _ = db.ExecContext(ctx, "SELECT SLEEP("+literal+")") }()
	return sim
}

// secrets matches the literals, accounts and client hosts of the simulated cluster and of the files below.
var secrets = regexp.MustCompile(literal + `|shop_app|\b10\.4\.\d|cart_id = \d|Hara|root @localhost`)

const (
	usualConfig = ".config/galeratop/config.toml"

	slowLog = "# User@Host: shop_app[shop_app] @  [10.4.0.7]\n# Query_time: 2.0  Lock_time: 0\n" +
		"SET timestamp=1798624800;\nselect * from people where id = " + literal + ";\n"
	errorLog = "2026-03-12 10:00:00 0 [Note] WSREP: Shifting JOINED -> SYNCED (TO: 5)\n" +
		"2026-03-12 10:00:01 9 [Warning] Access denied for user 'shop_app'@'10.4.0.7' (using password: YES)\n" +
		"2026-03-12 10:00:02 2 [ERROR] Slave SQL: Could not execute Write_rows_v1 event on table shop.people; " +
		"Duplicate entry '" + literal + "' for key 'PRIMARY', Error_code: 1062; Internal MariaDB error code: 1062\n"
)

// privacyCases has the arguments for each source of a command. Without privacy, each must show a secret in some format,
// unless it begins with "~": the simulated cluster gives it none, or it always masks.
var privacyCases = map[string][]string{
	"bundle":  {"~ shop", "~ --recording $IN/shop.gtr shop"},
	"check":   {"--details shop", "--all --details"},
	"ddl":     {"--file $IN/change.sql -D shop shop"},
	"doctor":  {"~ shop"},
	"explain": {"~ -D shop -e $SELECT shop"},
	"logs":    {"--all $IN/db1.err", "~ --all shop"},
	"record":  {"--for 2s shop"},
	"recover": {"--dry-run shop"},
	"report":  {"shop", "~ --all"},
	"rolling": {"~ --dry-run shop"},
	"salvage": {"$ROOT/testdata/stored/lost-writes-v1.gtw", "--lost $CACHE/lost.cache --kept $CACHE/kept.cache"},
	"top":     {"$IN/slow.log", "$IN/shop.gtr", "--for 2s shop"},
	"verify":  {"~ shop"},
	"writes":  {"$CACHE/lost.cache", "--rows-of 16 --format text $CACHE/lost.cache", "~ shop"},
}

// notInPrivacyCases says why a command is not among them.
var notInPrivacyCases = map[string]string{
	"galeratop": "needs a terminal; package ui tests its screens",
	"fleet":     "needs a terminal; its rows are those of check --all",
	"replay":    "needs a terminal; see TestReplayTakesPrivacyFromTheFile",
	"equal":     "needs a terminal; prints from a redacted snapshot",
	"demo":      "has no real data",
	"serve":     "answers with states and numbers",
	"preflight": "reads the option files of this machine, and prints no statements or clients",
	"accept":    "prints addresses of nodes",
	"forget":    "prints addresses of nodes",
	"config":    "reads only config.toml",
	"man":       "prints the manual",
}

func TestPrivacyFromTheFileHoldsForEveryCommandSourceAndFormat(t *testing.T) {
	resolver := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver, simulatedHosts = resolver, nil })
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: refuse}   // the demo's names are made up
	_, _ = net.DefaultResolver.LookupHost(t.Context(), "first.invalid") // its channel must not belong to the bubble
	root := testRoot()
	for _, c := range append(root.Commands(), root) {
		if (privacyCases[c.Name()] == nil) == (notInPrivacyCases[c.Name()] == "") {
			t.Errorf("%s needs either cases or a reason", c.Name())
		}
		for _, source := range testkit.ShortSample(privacyCases[c.Name()]) {
			synctest.Test(t, func(t *testing.T) { checkPrivacy(t, c, source) })
		}
	}
}

func checkPrivacy(t *testing.T, c *cobra.Command, source string) {
	t.Helper()
	run := plantSecrets(t)
	if strings.Contains(source, "shop.gtr") {
		run("", "record --for 3s -o $IN/shop.gtr shop")
	}
	source, showsNone := strings.CutPrefix(source, "~ ")
	shown := showsNone
	for _, line := range inEachFormat(c, source) {
		shown = shown || secrets.MatchString(run("", line))
		got := run("privacy = true\n", line)
		if at := secrets.FindStringIndex(got); at != nil {
			t.Errorf("%s shows %q", line, got[max(at[0]-100, 0):at[1]])
		}
	}
	if !shown {
		t.Errorf("%s %s shows no secret without privacy either", c.Name(), source)
	}
}

func inEachFormat(c *cobra.Command, args string) (lines []string) {
	line := c.Name() + " " + args
	if c.Flag("format") == nil || strings.Contains(args, "--format") {
		return []string{line}
	}
	for _, format := range c.Flag("format").Annotations[formatsKey] {
		lines = append(lines, line+" --format "+format)
	}
	return lines
}

// plantSecrets prepares a stalled cluster and some files. run puts settings at the top of config.toml, and returns
// all that a command line has printed and written.
func plantSecrets(t *testing.T) (run func(settings, line string) string) {
	t.Helper()
	sim := simulate(t, demo.Options{Scenario: "ddl-stall", Threads: 6, Seed: 1})
	simulatedHosts = sim.RunOnHost
	var seeds, names []string
	for _, address := range sim.Addresses() {
		seeds = append(seeds, fmt.Sprintf("%q", address))
		names = append(names, fmt.Sprintf("%q = %q", address, sim.HostOf(address)))
	}
	cluster := fmt.Sprintf("[clusters.shop]\nseeds = [%s]\nhost_command = ['ssh', '{host}']\nhost_names = {%s}\n",
		strings.Join(seeds, ", "), strings.Join(names, ", "))
	account := fmt.Sprintf("[client]\nuser=%s\npassword=%s\n", sim.User(), sim.Password())
	root, err := filepath.Abs("../..")
	must(t, err)
	words := map[string]string{
		"ROOT": root, "CACHE": root + "/collector/writeset/testdata",
		"SELECT": "SELECT * FROM orders WHERE id = " + literal,
		"IN": directoryWith(t, map[string]string{
			"slow.log": slowLog, "db1.err": errorLog,
			"change.sql": "ALTER TABLE customers ADD note INT DEFAULT " + literal + ";",
		}),
	}
	run = func(settings, line string) string {
		home := directoryWith(t, map[string]string{usualConfig: settings + cluster, ".my.cnf": account})
		t.Chdir(t.TempDir())
		args := strings.Fields(line)
		for i := range args {
			args[i] = os.Expand(args[i], func(name string) string { return words[name] })
		}
		got := runAt(t, home, sim.Dial, args...)
		if refused := strings.Contains(line, "--rows-of"); got.Out == "" && got.Code != exitOK && !refused {
			t.Errorf("%s did not run: %+v", line, got)
		}
		return got.Out + got.Err + filesWritten(t)
	}
	time.Sleep(time.Minute) // clients pile up
	return run
}

func directoryWith(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

// filesWritten returns the contents of the files below the working directory.
func filesWritten(t *testing.T) string {
	t.Helper()
	var all []byte
	must(t, filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if packed, notGzip := gzip.NewReader(bytes.NewReader(data)); notGzip == nil {
			data, err = io.ReadAll(packed)
		}
		all = append(all, data...)
		return err
	}))
	return string(all)
}

func TestWhichSettingsSwitchPrivacyOnForAFile(t *testing.T) {
	const toml = usualConfig
	for _, c := range []struct {
		file, text, flag string
		private, warns   bool
	}{
		{toml, "", "", false, false},
		{toml, "privacy = false", "--privacy", true, false},
		{toml, "privcy = true", "", true, true},
		{toml, "[clusters.a]\nsedes = []", "", false, false},
		{toml, "privacy = true\n[clusters.a]\nsedes = []", "", true, false},
		{".my.cnf", "[galeratop]\nprivacy", "", true, false},
		{".my.cnf", "[galeratop", "", true, true},
		{".my.cnf", "[galeratop", "--no-defaults", false, false},
		{".my.cnf", "[client]\nport=many", "", false, false},
	} {
		home := directoryWith(t, map[string]string{c.file: c.text, "slow.log": slowLog})
		got := runAt(t, home, refuse, append(strings.Fields("top "+c.flag), home+"/slow.log")...)
		private, warns := !secrets.MatchString(got.Out), strings.Contains(got.Err, c.file)
		if got.Code != exitOK || private != c.private || warns != c.warns {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestABrokenConfigurationLeavesCommandsWithoutStatementsAlone(t *testing.T) {
	home := directoryWith(t, map[string]string{usualConfig: "privacy = "})
	lines := []string{"help", "--version", "completion bash", "man", "config path", "forget", "demo --list"}
	for _, line := range lines {
		if got := runAt(t, home, refuse, strings.Fields(line)...); got.Code != exitOK || got.Err != "" {
			t.Errorf("%s: %d, %s", line, got.Code, got.Err)
		}
	}
}

func TestCheckMasksValuesInTextThatGoesToNoTerminal(t *testing.T) {
	resolver := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver, simulatedHosts = resolver, nil })
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: refuse}
	_, _ = net.DefaultResolver.LookupHost(t.Context(), "first.invalid") // its channel must not belong to the bubble
	synctest.Test(t, func(t *testing.T) {
		run, value := plantSecrets(t), regexp.MustCompile(`(?i)(\bid|_id) = \d|VARCHAR\(\d`)
		for format, want := range map[string]bool{"text": false, "nagios": false, "json": true} {
			if got := run("", "check --details shop --format "+format); value.MatchString(got) != want {
				t.Errorf("%s: want values shown to be %v, got:\n%s", format, want, got)
			}
		}
	})
}
