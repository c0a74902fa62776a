package cli

import (
	"context"
	"errors"
	"net"
	"strings"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/ui/config"
)

// hostLookup is net.Resolver's LookupHost.
type hostLookup func(ctx context.Context, host string) ([]string, error)

// suggestCommands makes root refuse a first argument that resembles a command and is neither a cluster nor a host.
func suggestCommands(env config.Env, root *cobra.Command, f *config.Flags, lookup hostLookup) {
	root.Args = func(c *cobra.Command, args []string) error { return mistypedCommand(env, c, f, args, lookup) }
	// The flags of the command that was meant are unknown to root.
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if c != root {
			return err
		}
		if mistyped := mistypedCommand(env, c, f, c.Flags().Args(), lookup); mistyped != nil {
			return mistyped
		}
		return err
	})
}

func mistypedCommand(env config.Env, root *cobra.Command, f *config.Flags, args []string, lookup hostLookup) error {
	if len(args) == 0 || strings.ContainsAny(args[0], ".:/,@") || f.Password == askPassword+args[0] {
		return nil
	}
	if f.SSH { // ssh has names of its own
		return nil
	}
	word := args[0]
	names := []string{"version"}
	for _, c := range root.Commands() {
		// Two edits turn almost any short host name, such as db1, into a command of three letters.
		if short := len(c.Name()) <= 3; !c.Hidden && (!short || strings.Trim(word, c.Name()) == "") {
			names = append(names, c.Name())
		}
	}
	meant := humanize.Nearest(strings.ToLower(word), names)
	if meant == "" || resemblesCluster(env, word, f.ConfigFile) || !isUnknownHost(root.Context(), word, lookup) {
		return nil
	}
	if meant == "version" {
		meant = "--version"
	}
	return usage("%s is not a command, a cluster or a known host; did you mean galeratop %s?", word, meant)
}

// resemblesCluster is also true if the configuration cannot be read: that error comes first.
func resemblesCluster(env config.Env, word, configFile string) bool {
	names, err := new(config.Fleet).Names(env, configFile)
	return err != nil || humanize.Nearest(word, names) != ""
}

func isUnknownHost(ctx context.Context, host string, lookup hostLookup) bool {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	_, err := lookup(ctx, host)
	dns, failed := errors.AsType[*net.DNSError](err)
	return failed && !dns.IsTimeout
}
