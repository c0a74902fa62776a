package config

import (
	"os"
	"strings"
	"testing"
)

func TestCommandsOfTheUserAreCheckedWithTheirLine(t *testing.T) {
	const good = "[[commands]]\nkey = 'Ctrl+L'\nname = 'log'\non = 'node'\ncommand = ['ssh', '{host}', 'tail', '/var/log/x']\n"
	d, err := parseDocument("config.toml", []byte(good))
	if err != nil || len(d.config.Commands) != 1 || d.config.Commands[0].On != "node" || d.config.Commands[0].Key != "ctrl+l" {
		t.Fatalf("%+v, %v", d, err)
	}
	for text, want := range map[string]string{
		good + "[[commands]]\nkey = 'x'": "config.toml:6: commands: needs key, name and command",
		good + good:                      "config.toml:6: commands: another command has the key ctrl+l",
		good + "[[commands]]\nkey='a'\nname='b'\ncommand=['c']\non='row'":     `config.toml:6: commands: on = "row"`,
		good + "[[commands]]\nkey='a'\nname='b'\ncommand=['c', '{hots}']":     "config.toml:6: commands: {hots} is not a placeholder",
		good + "[[commands]]\nkey='a'\nname='b'\ncommand=['c', '{thread}']\n": "config.toml:6: commands: {thread} is not a placeholder of a command on a cluster",
		good + "[[commands]]\nkey='ctrl+c'\nname='b'\ncommand=['c']\n":        `config.toml:6: commands: key = "ctrl+c"`,

		"\ncommands = [{key='x'}]":     "config.toml:2: commands: needs key, name and command",
		good + "[[commands]]\nkye='a'": "unknown key commands.kye",
	} {
		if _, err := parseDocument("config.toml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v", text, err)
		}
	}
}

func TestOnFindingTakesNoPlaceholders(t *testing.T) {
	for text, want := range map[string]string{
		"on_finding = ['page', '--team', 'dba']": "",
		"theme = 'dark'\non_finding = []":        "config.toml:2: on_finding: names no program",
		"on_finding = ['page', '{node}']":        "config.toml:1: on_finding: {node} is not expanded here",
		"on_finding = 'page'":                    "on_finding must be a list of strings",
	} {
		_, err := parseDocument("config.toml", []byte(text))
		if err == nil != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v", text, err)
		}
	}
}

func TestCheckWarnsOfAnOnFindingThatCannotBeRun(t *testing.T) {
	w := newTestEnv(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for program, want := range map[string]int{self: 0, self + ".missing": 1} {
		w.config("on_finding = ['" + program + "']\n[clusters.shop]\nseeds = ['db1']\n")
		r, err := Check(w.Env, "")
		if err != nil || len(r.Clusters[0].Warnings) != want {
			t.Errorf("%s: %+v, %v", program, r, err)
		}
	}
}
