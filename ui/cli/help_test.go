package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/cli/manual"
)

func TestHelpFits80ColumnsAndLeadsWithOwnFlags(t *testing.T) {
	for _, c := range commandsFrom(testRoot()) {
		help := runCommand(t, strings.Fields(c.CommandPath() + " --help")[1:]...).Out
		for line := range strings.SplitSeq(help, "\n") {
			if len([]rune(line)) > 80 {
				t.Errorf("%s: too long: %s", c.Name(), line)
			}
		}
		own, _, connecting := strings.Cut(help, "-h, --host")
		if connecting {
			help += runCommand(t, "help", "connection").Out
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			_, connects := f.Annotations[connectionKey]
			listed := regexp.MustCompile(`(?m)^  (-., )?--` + f.Name + `[\s[]`).MatchString
			if !f.Hidden && (!listed(help) || listed(own) == connects) {
				t.Errorf("%s: --%s is missing or misplaced", c.Name(), f.Name)
			}
		})
	}
}

func TestHelpFitsTwoScreens(t *testing.T) {
	if lines := strings.Count(runCommand(t, "--help").Out, "\n"); lines > 2*24 {
		t.Errorf("it has %d lines", lines)
	}
}

func TestEachCommandHasOneLineInTheHelpAndAPageThatShowsIt(t *testing.T) {
	const twoScreens = 56
	first, help := runCommand(t, "--help").Out, runCommand(t, "help", commandsTopic).Out
	if lines := strings.Count(first, "\n"); lines > twoScreens {
		t.Errorf("the first help has %d lines", lines)
	}
	for _, c := range testRoot().Commands() {
		if c.Hidden {
			continue
		}
		if !regexp.MustCompile(`(?m)^  ` + c.Name() + ` +` + regexp.QuoteMeta(c.Short) + `$`).MatchString(help) {
			t.Errorf("%s has no line of its own", c.Name())
		}
		page, _ := os.ReadFile("../../docs/" + strings.TrimSuffix(pageOf(c), ".md") + ".md")
		if c.Name() != "completion" && !strings.Contains(string(page), "galeratop "+c.Name()) {
			t.Errorf("%s is not on the page %q", c.Name(), pageOf(c))
		}
	}
}

func TestHelpPrintsPagesOfTheManual(t *testing.T) {
	before := manual.Files
	t.Cleanup(func() { manual.Files = before })
	manual.Files = fstest.MapFS{
		"docs/emergency.md": {Data: []byte("E")}, "docs/recover.md": {Data: []byte("R")},
		"docs/reference/keys.md": {Data: []byte("K")},
	}
	for topic, want := range map[string]string{
		"emergency": "E", "recover.md": "R", "docs/recover.md": "R", "docs/recover.md#quorum": "R", "keys": "K",
		"reference/keys": "K",
		"../recover.md":  "R",
		"recover":        runCommand(t, "recover", "--help").Out,
		"config init":    runCommand(t, "config", "init", "--help").Out,
	} {
		if got := runCommand(t, strings.Fields("help "+topic)...); got != (program.Outcome{Out: want}) {
			t.Errorf("help %s: %+v", topic, got)
		}
	}
	for line, want := range map[string]string{
		"help": "galeratop help emergency", "help recover": "galeratop help recover.md", "__complete help em": "emergency",
	} {
		if got := runCommand(t, strings.Fields(line)...); !strings.Contains(got.Out, want) {
			t.Errorf("%s does not name %s: %+v", line, want, got)
		}
	}
	if got := runCommand(t, "help", "nosuch"); got.Code != exitUsage ||
		!strings.Contains(got.Err, "emergency, recover.md, reference/keys") {
		t.Errorf("an unknown topic: %+v", got)
	}
}

func TestHelpLeadsFromWordsToTheirSection(t *testing.T) {
	before := manual.Files
	t.Cleanup(func() { manual.Files = before })
	const section, topic = "## What is flow control?\n", "recover#what-is-flow-control"
	manual.Files = fstest.MapFS{"docs/recover.md": {Data: []byte("# Overflow control\n" + section)}}
	got := runCommand(t, "help", "Flow", "control")
	if got.Code != exitOK || !strings.Contains(firstHit(got.Out), topic) || strings.Contains(got.Out, "overflow") {
		t.Errorf("by words: %+v", got)
	}
	if got := runCommand(t, "help", "flow"); got.Code != exitUsage || !strings.Contains(got.Out, topic) {
		t.Errorf("one word that is no command or page: %+v, want the section and the exit code for usage", got)
	}
	if got := runCommand(t, "help", topic); got.Out != section {
		t.Errorf("by the topic: %+v", got)
	}
}

func helpOn(t *testing.T, words string) program.Outcome {
	t.Helper()
	return runCommand(t, append([]string{"help"}, strings.Fields(words)...)...)
}

func TestHelpKnowsEveryRule(t *testing.T) {
	for _, r := range diagnosis.Rules() {
		if got := helpOn(t, r.ID); got.Code != 0 || !strings.Contains(got.Out, "reference/findings#") {
			t.Errorf("%s: %.200s%s", r.ID, got.Out, got.Err)
		}
	}
}

func TestHelpLeadsFromASymptomToItsAnswer(t *testing.T) {
	for symptom, answer := range map[string]string{
		"1040":                            "#stop-a-storm",
		"too many connections":            "#stop-a-storm",
		"ERROR 1047 (08S01)":              "#the-nodes-are-non-primary",
		"1205":                            "#see-who-blocks-whom",
		"1213":                            "#deadlocks-and-conflicts",
		"writes hang":                     "#writes-stand-still",
		"alter table stuck":               "#writes-stand-still",
		"Waiting for table metadata lock": "#see-who-blocks-whom",
		"the disk of db1 is full":         "#a-disk-is-full",
		"node won't join":                 "#a-node-is-down-or-does-not-join",
		"two nodes have different data":   "#compare-the-rows",
		"change the refresh interval":     "#the-refresh-interval",
		"where do I keep the password":    "#where-to-keep-the-password",
		"is there a read-only mode":       "#read-only-mode",
		"its load on the server":          "#what-it-costs-a-server",
		"all nodes are down":              "#the-cluster-is-down",
		"[ERROR] WSREP: It may not be safe to bootstrap the cluster from this node":  "- not-last\n",
		"failed to open gcomm backend connection: 110: failed to reach primary view": "- alone\n",
	} {
		if got := helpOn(t, symptom); got.Code != 0 || !strings.Contains(got.Out, answer) {
			t.Errorf("%s: %.200s%s", symptom, got.Out, got.Err)
		}
	}
	if got := helpOn(t, "writes db1"); got.Out != helpOn(t, "writes").Out {
		t.Errorf("a command with an argument: %.200s", got.Out)
	}
}

func TestHelpFindsFlagsAndKeysByTheirDescriptions(t *testing.T) {
	for words, names := range map[string][]string{
		"ring the bell":        {"--bell", "bell in config.toml"},
		"last backup is older": {"backup_max_age in config.toml"},
		"red frame":            {"production in config.toml"},
	} {
		got := helpOn(t, words)
		for _, name := range names {
			if !strings.Contains(got.Out+got.Err, name) {
				t.Errorf("%s: %+v, want %s", words, got, name)
			}
		}
	}
}

func TestHelpPutsTheBestSectionFirst(t *testing.T) {
	for words, want := range map[string]string{
		"requiretty":                    "hosts#if-a-host-cannot-be-reached",
		"how do I kill a query":         "console#find-explain-and-kill-a-query",
		"add an index without downtime": "change#add-an-index-without-stopping-writes",
		"restoring backups on db7":      "recover#restore-the-cluster-from-a-backup",
		"add a node":                    "change#add-a-node",
		"retire a node":                 "change#retire-a-node",
		"upgrade mariadb":               "change#restart-or-upgrade-all-nodes",
		"upgrade galeratop":             "upgrade#upgrade-galeratop",
		"change max_connections":        "change#change-a-setting",
		"change sort_buffer_size":       "change#change-a-setting",
		"verify data":                   "data#compare-the-rows",
		"restore a slow backup":         "recover#restore-the-cluster-from-a-backup",
		"gcache.size":                   "change#how-large-must-the-gcache-be",
	} {
		if got := helpOn(t, words); !strings.Contains(firstHit(got.Out), want) {
			t.Errorf("%s: %+v, want %s first", words, got, want)
		}
	}
	got := helpOn(t, "how do I add a column to a big table without downtime")
	if !strings.Contains(got.Out, "change#check-a-schema-change-with-ddl") {
		t.Errorf("a question of which no section has most words: %+v", got)
	}
}

func TestManPageHasItsSectionsAndSpellsFlagsAsTyped(t *testing.T) {
	t.Parallel()
	page := strings.NewReplacer(`\-`, "-", `\&`, "").Replace(runCommand(t, "man").Out)
	for _, want := range []string{
		".SH KEYS", ".SH FILES", ".SH EXAMPLES", ".SH EXIT STATUS",
		".B -h, --host", ".B --client-defaults-file", ".SS galeratop config init",
	} {
		if n := strings.Count(page, want); n != 1 {
			t.Errorf("%s is there %d times", want, n)
		}
	}
	if wrong := regexp.MustCompile(`--\w\b`).FindString(page); wrong != "" {
		t.Errorf("there is no flag %s", wrong)
	}
}

func TestEveryCommandThatTakesSSHListsIt(t *testing.T) {
	for _, c := range commandsFrom(testRoot()) {
		if listed := strings.Contains(helpText(c, 80), "\n  --ssh "); listed != (c.Flag("ssh") != nil) {
			t.Errorf("%s lists --ssh: %v", c.Name(), listed)
		}
	}
}
