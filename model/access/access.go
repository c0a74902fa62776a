// Package access says what to do if galeratop cannot get in at an address.
package access

import (
	"context"
	"net"
	"regexp"
	"strings"
	"sync"
)

// UseSSH is the one answer to the lack of host access.
const UseSSH = "use galeratop --ssh HOST, or set host_command in config.toml"

// Codes of a host.Error.
const (
	CodeOtherHost    = "other-host"    // commands run on this host only
	CodeLoginRefused = "login-refused" // the cause is on our side: a key, a host key, or ssh itself
	CodeOtherMachine = "other-machine" // the name leads to a host that is not the member
	CodeSilent       = "host-silent"   // nothing answers at the host's address
)

// Command returns the command line that gives a subcommand access to the cluster of an address.
func Command(subcommand, address string) string {
	name, _, _ := net.SplitHostPort(address)
	return strings.TrimSpace("galeratop "+subcommand) + " --ssh " + Host(name)
}

// Host returns a name for a command line that a person will paste, or a placeholder if it is no host name.
func Host(name string) string {
	if !plainName.MatchString(name) {
		return "HOST"
	}
	return name
}

var plainName = regexp.MustCompile(`^(\w[\w.-]*@)?\w[\w.:-]*$`)

type changesKey struct{}

// WithIntent tells whoever admits a command to a host whether it changes something there.
func WithIntent(ctx context.Context, changes bool) context.Context {
	return context.WithValue(ctx, changesKey{}, changes)
}

// Changes reports what WithIntent was told.
func Changes(ctx context.Context) bool {
	changes, _ := ctx.Value(changesKey{}).(bool)
	return changes
}

type answersKey struct{}

// SharingAnswers lets reads use each other's recent answers, until a command changes something. That suits one reading
// of a host, the checks of one step, and a collector, on whose reads alone no action rests.
func SharingAnswers(ctx context.Context) context.Context {
	if AnswersOf(ctx) != nil {
		return ctx
	}
	return context.WithValue(ctx, answersKey{}, new(sync.Map))
}

// AnswersOf returns where those answers are kept, or nil.
func AnswersOf(ctx context.Context) *sync.Map {
	answers, _ := ctx.Value(answersKey{}).(*sync.Map)
	return answers
}
