package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/internal/terminal/manual"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestHelpFits80ColumnsAndLeadsWithOwnFlags(t *testing.T) {
	for _, c := range commandsFrom((&app{}).root()) {
		help := program.Command(t, strings.Fields(c.CommandPath() + " --help")[1:]...).Out
		for line := range strings.SplitSeq(help, "\n") {
			if len([]rune(line)) > 80 {
				t.Errorf("%s: too long: %s", c.Name(), line)
			}
		}
		own, _, connecting := strings.Cut(help, "-h, --host")
		if connecting {
			help += program.Command(t, "help", "connection").Out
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
	if lines := strings.Count(program.Command(t, "--help").Out, "\n"); lines > 2*24 {
		t.Errorf("it has %d lines", lines)
	}
}

func TestEachCommandHasOneLineInTheHelpAndAPageThatShowsIt(t *testing.T) {
	const twoScreens = 56
	first, help := program.Command(t, "--help").Out, program.Command(t, "help", commandsTopic).Out
	if lines := strings.Count(first, "\n"); lines > twoScreens {
		t.Errorf("the first help has %d lines", lines)
	}
	for _, c := range (&app{}).root().Commands() {
		if c.Hidden {
			continue
		}
		if !regexp.MustCompile(`(?m)^  ` + c.Name() + ` +` + regexp.QuoteMeta(c.Short) + `$`).MatchString(help) {
			t.Errorf("%s has no line of its own", c.Name())
		}
		page, _ := os.ReadFile("../docs/" + strings.TrimSuffix(pageOf(c), ".md") + ".md")
		if c.Name() != "completion" && !strings.Contains(string(page), "galeratop "+c.Name()) {
			t.Errorf("%s is not on the page %q", c.Name(), pageOf(c))
		}
	}
}

func TestHelpPrintsPagesOfTheManual(t *testing.T) {
	before := manual.Files
	t.Cleanup(func() { manual.Files = before })
	manual.Files = fstest.MapFS{
		"docs/emergency.md": {Data: []byte("E")}, "docs/recover.md": {Data: []byte("R")}, "docs/reference/keys.md": {Data: []byte("K")},
	}
	for topic, want := range map[string]string{
		"emergency": "E", "recover.md": "R", "docs/recover.md": "R", "docs/recover.md#quorum": "R", "keys": "K", "reference/keys": "K",
		"recover":     program.Command(t, "recover", "--help").Out,
		"config init": program.Command(t, "config", "init", "--help").Out,
	} {
		if got := program.Command(t, strings.Fields("help "+topic)...); got != (program.Outcome{Out: want}) {
			t.Errorf("help %s: %+v", topic, got)
		}
	}
	for line, want := range map[string]string{
		"help": "galeratop help emergency", "help recover": "galeratop help recover.md", "__complete help em": "emergency",
	} {
		if got := program.Command(t, strings.Fields(line)...); !strings.Contains(got.Out, want) {
			t.Errorf("%s does not name %s: %+v", line, want, got)
		}
	}
	if got := program.Command(t, "help", "nosuch"); got.Code != exitUsage ||
		!strings.Contains(got.Err, "emergency, recover.md, reference/keys") {
		t.Errorf("an unknown topic: %+v", got)
	}
}

func TestHelpLeadsFromWordsToTheirSection(t *testing.T) {
	before := manual.Files
	t.Cleanup(func() { manual.Files = before })
	const section, topic = "## What is flow control?\n", "recover#what-is-flow-control"
	manual.Files = fstest.MapFS{"docs/recover.md": {Data: []byte("# Overflow control\n" + section)}}
	got := program.Command(t, "help", "Flow", "control")
	if got.Code != exitUsage || !strings.Contains(got.Err, topic) || strings.Contains(got.Err, "overflow") {
		t.Errorf("by words: %+v", got)
	}
	if got := program.Command(t, "help", topic); got.Out != section {
		t.Errorf("by the topic: %+v", got)
	}
}

func TestHelpKnowsEveryRuleAndTheUsualErrors(t *testing.T) {
	topics := []string{"1040", "ERROR 1047", "1205", "1213", "disk full", "too many connections"}
	for _, r := range diagnosis.Rules() {
		topics = append(topics, r.ID)
	}
	for _, topic := range topics {
		got := program.Command(t, append([]string{"help"}, strings.Fields(topic)...)...)
		if !strings.Contains(got.Out, "More: galeratop help ") {
			t.Errorf("%s: %.200s%s", topic, got.Out, got.Err)
		}
	}
	if got := program.Command(t, "help", "requiretty"); !strings.Contains(got.Err, "reference/host-commands#") {
		t.Errorf("a word of the text: %+v", got)
	}
}

func TestHelpLeadsFromADescriptionToItsSymptom(t *testing.T) {
	for description, section := range map[string]string{
		"writes hang":                     "writes-stand-still",
		"alter table stuck":               "writes-stand-still",
		"Waiting for table metadata lock": "see-who-blocks-whom",
		"the disk of db1 is full":         "list-all-findings",
	} {
		got := program.Command(t, append([]string{"help"}, strings.Fields(description)...)...)
		if got.Code != 0 || !strings.Contains(got.Out, "#"+section) {
			t.Errorf("%s: %.200s%s", description, got.Out, got.Err)
		}
	}
	want := program.Command(t, "help", "writes")
	if got := program.Command(t, "help", "writes", "db1"); got.Out != want.Out {
		t.Errorf("a command with an argument: %.200s", got.Out)
	}
}

func TestManPageHasItsSectionsAndSpellsFlagsAsTyped(t *testing.T) {
	t.Parallel()
	page := strings.NewReplacer(`\-`, "-", `\&`, "").Replace(program.Command(t, "man").Out)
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
	for _, c := range commandsFrom((&app{}).root()) {
		if listed := strings.Contains(helpText(c, 80), "\n  --ssh "); listed != (c.Flag("ssh") != nil) {
			t.Errorf("%s lists --ssh: %v", c.Name(), listed)
		}
	}
}
