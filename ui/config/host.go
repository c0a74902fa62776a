package config

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
)

// lines returns the unparsed commands by operation.
func (s *service) lines() map[string]*string {
	return map[string]*string{"start": s.Start, "stop": s.Stop, "restart": s.Restart, "bootstrap": s.Bootstrap, "status": s.Status, "upgrade": s.Upgrade, "kill": s.Kill}
}

// words returns the argv of each configured command. They have already been validated.
func (s *service) words() map[string][]string {
	out := map[string][]string{}
	for operation, line := range s.lines() {
		if line == nil {
			continue
		}
		if words, err := serviceWords(*line); err == nil {
			out[operation] = words
		}
	}
	return out
}

// HostOf returns the value of {host} for a node's address: its host_names entry, else its host part, or localhost for a
// socket.
func (t *Target) HostOf(address string) string {
	if filepath.IsAbs(address) {
		return "localhost"
	}
	name := hostport.Host(address)
	for _, key := range []string{address, name} {
		if other := t.HostNames[key]; other != "" {
			return other
		}
	}
	return t.Site.LoginOf(name)
}

// These values become arguments of host commands, so only unambiguous characters are allowed.
var (
	serverPath = regexp.MustCompile(`^/[A-Za-z0-9._/@+-]+$`)
	serverUser = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9._-]*$`)
)

// checkHost validates host_command, host_names and the service section.
func (d *document) checkHost(name string, c *clusterConfig) error {
	where := func(key ...string) string { return d.where(append([]string{"clusters", name}, key...)...) }
	if err := checkPlaceholders(where("host_command"), c.HostCommand); err != nil {
		return err
	}
	if why := (transport.Transport{Prefix: c.HostCommand}).Check(); why != "" {
		return &Error{Where: where("host_command"), What: why}
	}
	for _, from := range slices.Sorted(maps.Keys(c.HostNames)) {
		if err := checkAddresses(where("host_names", from), []string{from}); err != nil {
			return err
		}
		if why := transport.CheckName(c.HostNames[from]); why != "" {
			return &Error{Where: where("host_names", from), What: fmt.Sprintf("%q: %s", c.HostNames[from], why)}
		}
	}
	if file := c.Service.DefaultsFile; file != nil && !serverPath.MatchString(*file) {
		const wanted = "give an absolute path that is the same on all nodes' hosts, of letters, digits and ._/@+- only"
		return &Error{Where: where("service", "defaults_file"), What: fmt.Sprintf("%q: %s", *file, wanted)}
	}
	if user := c.Service.User; user != nil && !serverUser.MatchString(*user) {
		return &Error{Where: where("service", "user"), What: fmt.Sprintf("%q is not a user name", *user)}
	}
	lines := c.Service.lines()
	for _, operation := range slices.Sorted(maps.Keys(lines)) {
		if lines[operation] == nil {
			continue
		}
		words, err := serviceWords(*lines[operation])
		if err != nil {
			return &Error{Where: where("service", operation), What: err.Error()}
		}
		if err := checkPlaceholders(where("service", operation), words); err != nil {
			return err
		}
	}
	return nil
}

// checkPlaceholders rejects unknown placeholders.
func checkPlaceholders(where string, words []string) error {
	mark := transport.UnknownPlaceholder(words)
	if mark == "" {
		return nil
	}
	var valid []string
	for _, p := range transport.Placeholders {
		valid = append(valid, p.Mark)
	}
	return &Error{Where: where, What: mark + " is not a placeholder", Hint: humanize.Hint(mark, valid)}
}

// serviceWords splits a service command. Shell syntax is an error: with no shell it would be passed on literally.
func serviceWords(line string) ([]string, error) {
	words, err := commandWords(line)
	if err != nil {
		return nil, err
	}
	if r := quote.SplitShell(line, "").Syntax; r != 0 {
		return nil, fmt.Errorf("%c means something only to a shell, and none is used: quote it with '', or put the command in a script", r)
	}
	return words, nil
}
