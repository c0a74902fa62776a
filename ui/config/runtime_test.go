package config

import (
	"os"
	"strings"
	"testing"
)

func TestARuntimeAndNamesAreEnough(t *testing.T) {
	w := newTestEnv(t)
	const ssh = "\nhost_command = ['ssh', '{host}']\nseeds = ['a', 'b']"
	for text, want := range map[string]string{
		"containers = ['x', 'y']":                         "x:3306 y:3306|docker exec {host}|y|",
		"containers = ['x', 'y']\nseeds = ['h:1', 'h:2']": "h:1 h:2|docker exec {host}|y|",
		"containers = ['x']" + ssh:                        "a:3306 b:3306|ssh {host} docker exec x|b|",
		"containers = ['x', 'y']" + ssh:                   "a:3306 b:3306|ssh {host} docker exec {container}|b|y",
	} {
		w.config("[clusters.x]\nruntime = 'docker'\n" + text + "\n")
		got := w.resolve(Flags{})
		last := got.HostOf(got.Seeds[1])
		parts := []string{strings.Join(got.Seeds, " "), strings.Join(got.HostCommand, " "), last, got.Containers[last]}
		equal(t, text, strings.Join(parts, "|"), want)
	}
}

func TestARuntimeIsCheckedWithTheFile(t *testing.T) {
	w := newTestEnv(t)
	const docker = "runtime = 'docker'\n"
	for _, c := range []struct{ key, text string }{
		{"containers", "containers = ['a']"},
		{"runtime", "runtime = 'dokcer'\ncontainers = ['a']"},
		{"runtime", docker},
		{"containers", docker + "containers = ['--privileged']"},
		{"containers", docker + "containers = ['a', 'a']"},
		{"containers", docker + "containers = ['a', 'b']\nseeds = ['one']"},
		{"containers", docker + "containers = ['a']\nhost_command = ['ssh', '{host}']"},
		{"host_command", docker + "containers = ['a']\nhost_command = ['docker', 'exec', '{host}']"},
	} {
		text, key := c.text, c.key
		w.config("[clusters.x]\n" + text + "\n")
		w.refuses(Flags{}, "clusters.x."+key+":")
	}
}

func TestTheExamplesInTheDocsAreValid(t *testing.T) {
	for _, page := range []string{"configure.md", "managed.md", "monitor.md", "balancers.md", "reference/monitoring.md"} {
		text, err := os.ReadFile("../../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		for _, block := range strings.Split(string(text), "```toml\n")[1:] {
			block, _, _ = strings.Cut(block, "```")
			if _, err := parseDocument(page, []byte(block)); err != nil {
				t.Errorf("%v in\n%s", err, block)
			}
		}
	}
}
