//go:build linux

package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// demoConsole is the demo in a process and a terminal of its own.
type demoConsole struct {
	*program.Console
	t    *testing.T
	home string
}

func openDemo(t *testing.T) *demoConsole {
	t.Helper()
	testkit.SkipIfShort(t)
	t.Parallel()
	home := t.TempDir()
	cmd := program.Process(t, home, "demo", "--scenario", "calm")
	cmd.Env = append(cmd.Env, "TMPDIR="+home, program.PanicFile+"="+home+"/panic")
	c := &demoConsole{program.OnScreen(t, cmd), t, home}
	c.Shows(`db3 +. Synced`)
	return c
}

// logged counts the events of a kind in the audit log.
func (c *demoConsole) logged(event string) int {
	logs, _ := filepath.Glob(c.home + "/.local/state/galeratop/demo-*.jsonl")
	text, _ := os.ReadFile(strings.Join(logs, ""))
	return strings.Count(string(text), `"event":"`+event+`"`)
}

var question = regexp.MustCompile(`Type (\S+) and Enter|y runs it`)

func (c *demoConsole) confirm(command string) {
	c.t.Helper()
	c.Press(":", command+"\r")
	c.Shows(question.String())
	if word := question.FindStringSubmatch(c.Text())[1]; word != "" {
		c.Press(word + "\r")
	} else {
		c.Press("y")
	}
}

func TestAnActionGetsItsEndHoweverTheConsoleEnds(t *testing.T) {
	signal := func(s os.Signal) func(*demoConsole) {
		return func(c *demoConsole) { program.Must(c.t, c.Cmd.Process.Signal(s)) }
	}
	ends := map[string]func(*demoConsole){
		"q":      func(c *demoConsole) { c.Press("1qy") },
		"Ctrl-C": func(c *demoConsole) { c.Press("\x03\x03") },
		"TERM":   signal(syscall.SIGTERM),
		"hangup": func(c *demoConsole) { _ = c.Pty.Close() },
		"panic":  func(c *demoConsole) { c.inject("the console") },
	}
	for _, action := range testkit.ShortSample([]string{"drain db2", "trace db2", "restart db2"}) {
		for how, end := range ends {
			t.Run(action+" "+how, func(t *testing.T) {
				c := openDemo(t)
				c.confirm(action)
				testkit.Await(t, "the intent", func() bool { return c.logged("intent") > 0 })
				end(c)
				code, restored := c.Exit()
				if c.logged("intent") != 1 || c.logged("end") != 1 || (how != "hangup" && !restored) {
					t.Errorf("exit %d, restored %v, %d ends:\n%s", code, restored, c.logged("end"), c.Text())
				}
				if how != "hangup" && action == "drain db2" && (code == 0 || !strings.Contains(c.Text(), "db2")) {
					t.Errorf("exit %d does not say what is left:\n%s", code, c.Text())
				}
			})
		}
	}
}

func TestQuittingDuringAnActionAsksFirst(t *testing.T) {
	c := openDemo(t)
	c.confirm("trace db2")
	c.Shows("Running")
	c.Press("\x03")
	c.Shows("Quit now")
	c.Press("n")
	c.Shows(`Finished +1 done`)
	c.Press("\x03")
	if code, restored := c.Exit(); code != 0 || !restored {
		t.Error(code, restored)
	}
}

func (c *demoConsole) inject(what string) {
	program.Must(c.t, os.WriteFile(c.home+"/panic", []byte(what), 0o600))
}

func TestAPanicEndsOnlyItsOwnWork(t *testing.T) {
	for what, reach := range map[string]func(*demoConsole){
		"pane locks":             func(c *demoConsole) { c.Press("6") },
		"a dialog":               func(c *demoConsole) { c.Press("?") },
		"reading details":        func(c *demoConsole) { c.Press("4i", "j\r") },
		"reading locks":          func(c *demoConsole) { c.Press("6", "", "", "", "9") },
		"reading load balancers": func(c *demoConsole) { c.Press("9") },
		"reading the status":     func(c *demoConsole) { c.Press("9") },
		"the action":             func(c *demoConsole) { c.confirm("drain db2") },
	} {
		t.Run(what, func(t *testing.T) {
			c := openDemo(t)
			c.inject(what)
			reach(c)
			c.Shows("internal error in " + what)
			c.Press("\x03")
			if code, restored := c.Exit(); code != 0 || !restored {
				t.Errorf("exit %d, restored %v:\n%s", code, restored, c.Text())
			}
		})
	}
}

func TestAnyOtherPanicRestoresTheTerminalAndExits3(t *testing.T) {
	for _, what := range []string{"the console", "the console's background work", "a background task"} {
		t.Run(what, func(t *testing.T) {
			c := openDemo(t)
			c.inject(what)
			code, restored := c.Exit()
			file := regexp.MustCompile(`/\S+\.txt`).FindString(strings.ReplaceAll(c.Text(), "\n", ""))
			if stack, _ := os.ReadFile(file); code != 3 || !restored || !strings.Contains(string(stack), "goroutine ") {
				t.Errorf("exit %d, restored %v:\n%s", code, restored, c.Text())
			}
		})
	}
}
