package config

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/collector/prometheus"
	"github.com/galeratop/galeratop/internal/quote"
)

// checkCluster validates what the schema's types cannot.
func (d *document) checkCluster(name string, c *clusterConfig) error {
	where := func(key string) string { return d.where("clusters", name, key) }
	if c == nil {
		return &Error{Where: d.where("clusters", name), What: "must be a table"}
	}
	if err := d.clusterLayer(name, Env{}).validate(); err != nil {
		return err
	}
	if c.Port != nil && *c.Port == 0 {
		return &Error{Where: where("port"), What: "0 is not a port: use a number from 1 to 65535"}
	}
	if err := cmp.Or(
		checkPassword(where("password_command"), c.Password, c.PasswordCommand), d.checkKube(name, c), d.checkRuntime(name, c),
		d.checkExplain(name, &c.Explain), d.checkHost(name, c), d.checkManager(name, c), d.checkRules(name, c.Rules),
		d.checkAccepted(name, c), d.checkHeadroom(name, c), d.checkBalancers(name, c), d.checkBackups(name, c),
	); err != nil {
		return err
	}
	if c.HistoryURL != nil {
		if _, err := prometheus.New(*c.HistoryURL); err != nil {
			return &Error{Where: where("history_url"), What: err.Error()}
		}
	}
	for _, seed := range c.Seeds {
		if _, err := parsePasted(seed); err != nil {
			return &Error{Where: where("seeds"), What: err.Error()}
		}
	}
	if err := checkAddresses(where("nodes"), c.Nodes); err != nil {
		return err
	}
	for _, from := range slices.Sorted(maps.Keys(c.AddressMap)) {
		if err := checkAddresses(d.where("clusters", name, "address_map", from), []string{from, c.AddressMap[from]}); err != nil {
			return err
		}
	}
	return nil
}

// checkPassword checks the two ways to give a password.
func checkPassword(where string, password *string, command any) error {
	if command == nil {
		return nil
	}
	if _, err := commandWords(command); err != nil {
		return &Error{Where: where, What: err.Error()}
	}
	if password != nil {
		return &Error{Where: where, What: "cannot be combined with password", Hint: "keep one of them"}
	}
	return nil
}

func checkAddresses(where string, list []string) error {
	for _, raw := range list {
		if _, err := parseAddress(raw); err != nil {
			return &Error{Where: where, What: err.Error()}
		}
	}
	return nil
}

// commandWords converts a password_command to an argv. A list is used as is; a string is split with shell quoting
// rules, but without expansion.
func commandWords(v any) ([]string, error) {
	var words []string
	switch v := v.(type) {
	case string:
		command := quote.SplitShell(v, invisibleSpaces)
		if command.Unclosed {
			return nil, errors.New("a quote is not closed, or a backslash ends the line")
		}
		words = command.Words
	case []any:
		for _, w := range v {
			s, ok := w.(string)
			if !ok {
				return nil, errors.New("must be a string or a list of strings; the list holds something else")
			}
			words = append(words, s)
		}
	default:
		return nil, errors.New("must be a string or a list of strings")
	}
	if len(words) == 0 || words[0] == "" {
		return nil, errors.New("names no program")
	}
	return words, nil
}
