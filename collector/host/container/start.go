package container

import (
	"cmp"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// Option is an option that the server gets at each start.
type Option struct {
	Text     string // --wsrep-new-cluster
	Variable string // of the environment that it comes from; "" for the command line
}

// Variables lists those of the environment that Options reads.
var Variables = slices.Concat(flagVariables, bootstrapSwitches, []string{bitnamiAddress, bitnamiApp},
	slices.Sorted(maps.Keys(bitnamiSettings)))

const (
	bitnamiAddress = "MARIADB_GALERA_CLUSTER_ADDRESS"
	bitnamiApp     = "BITNAMI_APP_NAME"
)

var (
	flagVariables     = []string{"_WSREP_NEW_CLUSTER", "MYSQLD_OPTS", "MARIADB_EXTRA_FLAGS"}
	bootstrapSwitches = []string{"MARIADB_GALERA_CLUSTER_BOOTSTRAP", "MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP"}
)

// bitnamiSettings are what its entrypoint writes into the option file, where the image has other values.
var bitnamiSettings = map[string]string{
	"MARIADB_GALERA_CLUSTER_NAME": "wsrep-cluster-name", "MARIADB_GALERA_NODE_NAME": "wsrep-node-name",
	"MARIADB_GALERA_NODE_ADDRESS": "wsrep-node-address", "MARIADB_GALERA_SST_METHOD": "wsrep-sst-method", "MARIADB_PORT_NUMBER": "port",
}

func bitnamiOptions(command []string, env map[string]string) (options []Option) {
	if slices.Contains(command, "/opt/bitnami/scripts/mariadb-galera/run.sh") {
		options = append(options, Option{Text: "--defaults-file=/opt/bitnami/mariadb/conf/my.cnf"})
	}
	options = append(options, Option{"--wsrep-cluster-address=" + cmp.Or(env[bitnamiAddress], "gcomm://"), bitnamiAddress})
	for _, name := range slices.Sorted(maps.Keys(bitnamiSettings)) {
		if env[name] != "" {
			options = append(options, Option{"--" + bitnamiSettings[name] + "=" + env[name], name})
		}
	}
	return options
}

// IsBitnami reports whether an environment is that of Bitnami's image, which makes the server's command line and option
// file anew from it at each start.
func IsBitnami(env map[string]string) bool {
	return env[bitnamiApp] == "mariadb-galera" || env[bitnamiAddress] != ""
}

// Options returns what a command and its environment give the server. known is false if the command is a script that may
// add anything.
func Options(command []string, env map[string]string) (options []Option, known bool) {
	if IsBitnami(env) {
		options, command, known = bitnamiOptions(command, env), nil, true
	}
	for _, name := range bootstrapSwitches {
		if slices.Contains([]string{"yes", "true", "1"}, strings.ToLower(env[name])) {
			options = append(options, Option{"--wsrep-new-cluster", name})
		}
	}
	for _, name := range flagVariables {
		options = append(options, optionsIn(shellWords(env[name], nil), name)...)
	}
	if at := slices.Index(command, "-c"); at > 0 && at+1 < len(command) && serverIndex(command[:at]) < 0 {
		command = shellWords(command[at+1], env)
	}
	if at := serverIndex(command); at >= 0 {
		return append(options, optionsIn(command[at+1:], "")...), true
	}
	// The official images put the server's name before a command that starts with an option.
	at := slices.IndexFunc(command, func(word string) bool { return path.Base(word) == "docker-entrypoint.sh" })
	known = known || at >= 0 && at+1 < len(command) && strings.HasPrefix(command[at+1], "-")
	return append(options, optionsIn(command, "")...), known
}

func serverIndex(command []string) int {
	return slices.IndexFunc(command, func(word string) bool {
		return slices.Contains([]string{"mariadbd", "mysqld", "mariadbd-safe", "mysqld_safe"}, path.Base(word))
	})
}

// optionsIn picks out the long options, and joins a value that follows as a word of its own.
func optionsIn(words []string, variable string) []Option {
	var out []Option
	for i, word := range words {
		if !strings.HasPrefix(word, "--") || word == "--" {
			continue
		}
		isSwitch := strings.Contains(word, "cluster") && strings.Contains(word, "new") // a shell's next word is not its value
		if !strings.Contains(word, "=") && !isSwitch && i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") {
			word += "=" + words[i+1]
		}
		out = append(out, Option{word, variable})
	}
	return out
}

// shellWords splits a script roughly, after putting in the variables of env.
func shellWords(text string, env map[string]string) []string {
	return quote.SplitShell(expand(text, env), ";").Words
}

func expand(text string, env map[string]string) string {
	return os.Expand(text, func(name string) string {
		name, fallback, _ := strings.Cut(name, ":-")
		return cmp.Or(env[name], fallback)
	})
}
