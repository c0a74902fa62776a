package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// newAcceptCommand allows the password to be sent to a node that is known only through other servers.
func newAcceptCommand(std *streams, env config.Env) *cobra.Command {
	c := &cobra.Command{
		Use:   "accept NODE...",
		Short: "Let galeratop log in to a member or a replica that is yours",
		Long: "Anyone who can reach the port of a group can join it, and whoever may replicate from a server can\n" +
			"register there under any address. A member that is in no address given to galeratop and in no\n" +
			"wsrep_cluster_address of a trusted server is shown, but is not sent the account's password until you\n" +
			"accept it. So is a replica that only its source lists. This applies to all who share the state directory.",
		Example: "galeratop accept 10.0.0.14:3306\ngaleratop accept db4.shop",
		Args:    cobra.MinimumNArgs(1),
	}
	return rosterCommand(std, env, c, roster.Clusters.Accept,
		"is accepted; running consoles connect to it within a minute")
}

// newForgetCommand stops a decommissioned node from being reported as missing.
func newForgetCommand(std *streams, env config.Env) *cobra.Command {
	c := &cobra.Command{
		Use:   "forget [NODE...]",
		Short: "List the remembered nodes, or forget one that is gone",
		Long: "A node that left the group is reported missing until it comes back. One that was decommissioned is\n" +
			"reported for as long as a server's wsrep_cluster_address lists it or this machine remembers it. A\n" +
			"replica that only its source lists is shown for as long as that lists it.\n" +
			"forget ends that, for all who share the state directory. If the node joins again, it counts again.\n" +
			"No server is contacted or changed.",
		Example: "galeratop forget db4.shop\ngaleratop forget --cluster shop 10.0.0.14",
		Args:    cobra.ArbitraryArgs,
	}
	return rosterCommand(std, env, c, roster.Clusters.Forget, "is forgotten; a member counts again if it rejoins")
}

// rosterEdit changes the nodes that have a name, and returns them and the names of their clusters.
type rosterEdit func(c roster.Clusters, name, cluster string, now time.Time) ([]roster.Node, []string, error)

// rosterCommand makes c apply edit to each node in its arguments, or list the roster if there are none.
func rosterCommand(std *streams, env config.Env, c *cobra.Command, edit rosterEdit, outcome string) *cobra.Command {
	var cluster string
	c.Flags().StringVar(&cluster, "cluster", "", "wsrep_cluster_name, if several clusters have such a node")
	c.RunE = command(func(ctx context.Context, names []string) error {
		file := joinState(std, env).roster()
		if len(names) == 0 {
			return listRemembered(std, file, cluster)
		}
		if slices.ContainsFunc(names, config.MayHoldPassword) {
			return usage("give a node's name or HOST:PORT, not a URL")
		}
		for _, name := range names {
			if err := editRoster(ctx, std, file, edit, name, cluster, outcome); err != nil {
				return err
			}
		}
		return nil
	})
	return c
}

// resolveMember returns the address of the remembered node on a host. Of several, it takes the only one that is not
// accepted. The name is resolved once, here: what is trusted is the address.
func resolveMember(ctx context.Context, lookup hostLookup, clusters roster.Clusters, name string) (string, error) {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		host = name
	}
	ips, _ := lookup(ctx, host) // a name that does not resolve stands for no node
	var found []string
	for i := range clusters {
		for j := range clusters[i].Nodes {
			address := clusters[i].Nodes[j].Address
			ip, own, _ := net.SplitHostPort(address)
			if slices.Contains(ips, ip) && cmp.Or(port, own) == own {
				found = lists.AppendNew(found, address)
			}
		}
	}
	if open := slices.DeleteFunc(slices.Clone(found), clusters.Accepted); len(open) == 1 {
		return open[0], nil
	}
	switch len(found) {
	case 0:
		return "", usage("%s: %v; galeratop forget lists the remembered nodes", name, roster.ErrUnknown)
	case 1:
		return found[0], nil
	}
	return "", sharedName(name, found)
}

func editRoster(
	ctx context.Context, std *streams, file roster.File, edit rosterEdit, name, cluster, outcome string,
) error {
	var (
		known  roster.Clusters
		marked []roster.Node
		in     []string
		why    error
	)
	update := func(c *roster.Clusters) bool {
		known = *c
		marked, in, why = edit(*c, name, cluster, time.Now())
		return why == nil
	}
	_, err := file.Update(update)
	if errors.Is(why, roster.ErrUnknown) { // DNS is asked outside the file's lock
		if name, err = resolveMember(ctx, net.DefaultResolver.LookupHost, known, name); err == nil {
			_, err = file.Update(update)
		}
	}
	switch {
	case err != nil:
		return err
	case errors.Is(why, roster.ErrAmbiguous):
		return usage("%s is a node of %s: choose one with --cluster", name, humanize.And(in))
	case errors.Is(why, roster.ErrSharedName):
		addresses := make([]string, len(marked))
		for i := range marked {
			addresses[i] = model.Printable(marked[i].Address, 200)
		}
		return sharedName(name, addresses)
	case why != nil:
		return usage("%s: %v; galeratop forget lists the remembered nodes", name, why)
	}
	of := " of " + strings.Join(in, ", ")
	if in[0] == roster.Plain {
		of = "" // not a real cluster name
	}
	for i := range marked {
		_, _ = fmt.Fprintln(std.out, nodeLabel(&marked[i])+of+" "+outcome)
	}
	return nil
}

// sharedName refuses a name that several nodes have.
func sharedName(name string, addresses []string) error {
	return usage("%s is the name of %s: give an address instead", model.Printable(name, 80), humanize.And(addresses))
}

func nodeLabel(n *roster.Node) string {
	if n.Name == "" {
		return model.Printable(n.Address, 200)
	}
	return model.Printable(n.Name+" at "+n.Address, 200)
}

func listRemembered(std *streams, file roster.File, cluster string) error {
	clusters, err := file.Read()
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(std.out, 0, 0, 2, ' ', 0)
	for i := range clusters {
		if cluster != "" && clusters[i].Name != cluster {
			continue
		}
		for j := range clusters[i].Nodes {
			n := &clusters[i].Nodes[j]
			state := "never seen as a member"
			switch {
			case n.Gone():
				state = "forgotten " + n.Forgotten.Local().Format(time.DateTime)
			case !n.Member.IsZero():
				state = "a member " + n.Member.Local().Format(time.DateTime)
			case !n.Replica.IsZero():
				state = "a replica " + n.Replica.Local().Format(time.DateTime)
			case clusters[i].Name == roster.Plain:
				state = "a source"
			}
			_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", model.Printable(clusters[i].Name, 100), model.Printable(cmp.Or(n.Name, "-"), 100), model.Printable(n.Address, 200), state)
		}
	}
	return w.Flush()
}
