package transport

import (
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// program classifies how a program in a prefix treats its arguments.
type program int

const (
	unknownProgram program = iota // may do anything with them
	directProgram                 // passes them on unchanged
	shellProgram                  // joins them for a remote shell
	thisHost                      // runs the command locally
)

var programs = map[string]program{
	"ssh": shellProgram, "slogin": shellProgram, "autossh": shellProgram, "dbclient": shellProgram,
	"docker": directProgram, "podman": directProgram, "nerdctl": directProgram, "kubectl": directProgram, "oc": directProgram,
	"crictl": directProgram, "lxc": directProgram, "incus": directProgram, "lxc-attach": directProgram,
	"sudo": thisHost, "doas": thisHost, "env": thisHost, "nice": thisHost, "ionice": thisHost, "timeout": thisHost, "runuser": thisHost,
	"nsenter": thisHost,
}

// program classifies the prefix by its first program that leaves this host, skipping wrappers such as sudo and env.
func (w Transport) program() program {
	if w.shells() > 0 {
		return shellProgram
	}
	if len(w.Prefix) == 0 {
		return thisHost
	}
	first := programs[path.Base(w.Prefix[0])]
	if first != thisHost {
		return first
	}
	for _, word := range w.Prefix[1:] {
		if p := programs[path.Base(word)]; p == directProgram && runnable(word) {
			return p
		}
	}
	if w.PerHost() {
		return unknownProgram // an unknown program receives the host name
	}
	return thisHost
}

// shells counts the shells a command passes through, each of which strips one layer of quotes. An ssh via a jump host
// has two.
func (w Transport) shells() int {
	n := 0
	for i := 0; i < len(w.Prefix); i++ {
		if programs[path.Base(w.Prefix[i])] == shellProgram {
			n++
			i = sshHostIndex(w.Prefix, i) // skip options, whose values may look like programs
		}
	}
	return n
}

// sshValueOptions lists the ssh options that take a value.
const sshValueOptions = "BbcDEeFIiJLlMmOopQRSWw"

// sshHostIndex returns the index of the destination of the ssh at prefix[program].
func sshHostIndex(prefix []string, program int) int {
	at := program + 1
	for ; at < len(prefix) && strings.HasPrefix(prefix[at], "-"); at++ {
		if i := strings.IndexAny(prefix[at][1:], sshValueOptions); i >= 0 && i == len(prefix[at])-2 {
			at++
		}
	}
	return at
}

// runnable tells a program from a path that only ends like one, such as /etc/ssh.
func runnable(word string) bool {
	dir := path.Base(path.Dir(word))
	return !strings.Contains(word, "/") || dir == "bin" || dir == "sbin"
}

// quoted quotes every argument for a POSIX shell.
func quoted(command []string) []string {
	out := slices.Clone(command)
	for i, word := range out {
		out[i] = quote.Shell(word)
	}
	return out
}
