package config

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Command is an entry of [[commands]]: a user-defined program bound to a key.
type Command struct {
	Key       string   `toml:"key"`
	Name      string   `toml:"name"`
	On        string   `toml:"on"`      // scope: cluster, node or thread
	Argv      []string `toml:"command"` // no shell is involved
	Dangerous bool     `toml:"dangerous"`
}

// placeholders lists the valid placeholders by scope.
var placeholders = map[string][]string{
	"cluster": {"{cluster}"},
	"node":    {"{cluster}", "{node}", "{host}", "{address}"},
	"thread":  {"{cluster}", "{node}", "{host}", "{address}", "{thread}", "{user}", "{db}", "{query}"},
}

var placeholderPattern = regexp.MustCompile(`\{[a-z_]*\}`)

// checkCommands validates and normalises [[commands]].
func (d *document) checkCommands() error {
	keys := map[string]bool{}
	for i := range d.config.Commands {
		c := &d.config.Commands[i]
		if c.On == "" {
			c.On = "cluster"
		}
		if utf8.RuneCountInString(c.Key) > 1 {
			c.Key = strings.ToLower(c.Key) // F5, Ctrl+L
		}
		what, hint := "", ""
		switch valid := placeholders[c.On]; {
		case c.Key == "" || c.Name == "" || len(c.Argv) == 0 || c.Argv[0] == "":
			what = "needs key, name and command"
		case valid == nil:
			what, hint = fmt.Sprintf("on = %q", c.On), "use cluster, node or thread"
		case c.Key == "ctrl+c":
			what, hint = "key = \"ctrl+c\"", "it is reserved for quit"
		case keys[c.Key]:
			what = "another command has the key " + c.Key
		default:
			if mark := unknownPlaceholder(c.Argv, valid); mark != "" {
				what, hint = mark+" is not a placeholder of a command on a "+c.On, humanize.Hint(mark, valid)
			}
		}
		if what != "" {
			return &Error{Where: d.whereCommand(i), What: what, Hint: hint}
		}
		keys[c.Key] = true
	}
	return nil
}

// whereCommand locates a command by its [[commands]] header, or by the key if the array is written inline.
func (d *document) whereCommand(i int) string {
	if lines := d.keys.headers["commands"]; i < len(lines) {
		return at(d.path, lines[i]) + ": commands"
	}
	return d.where("commands")
}

// unknownPlaceholder returns the first placeholder that is not valid, or "".
func unknownPlaceholder(words, valid []string) string {
	for _, word := range words {
		for _, mark := range placeholderPattern.FindAllString(word, -1) {
			if !slices.Contains(valid, mark) {
				return mark
			}
		}
	}
	return ""
}

func (d *document) checkOnFinding() error {
	argv := d.config.OnFinding
	if argv != nil && (len(argv) == 0 || argv[0] == "") {
		return &Error{Where: d.where("on_finding"), What: "names no program"}
	}
	if mark := unknownPlaceholder(argv, nil); mark != "" {
		return &Error{Where: d.where("on_finding"), What: mark + " is not expanded here", Hint: "the program receives the finding as JSON on standard input"}
	}
	return nil
}

// missingHook warns of an on_finding that cannot be run. It is no error, because another machine may be the watcher.
func (d *document) missingHook() []string {
	argv := d.config.OnFinding
	if argv == nil {
		return nil
	}
	if _, err := exec.LookPath(argv[0]); err == nil {
		return nil
	}
	what := model.Printable(argv[0], 200) + " cannot be run here"
	return []string{(&Error{Where: d.where("on_finding"), What: what, Hint: "check --watch would page nobody"}).Error()}
}
