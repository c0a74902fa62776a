package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/roster"
)

// accept allows the password to be sent to a node that is known only through other servers.
func (a *app) accept() *cobra.Command {
	cluster := ""
	c := &cobra.Command{
		Use:   "accept NODE...",
		Short: "Accept a member or a replica as yours, so that galeratop connects to it",
		Long: "Anyone who can reach the port of a group can join it, and whoever may replicate from a server can\n" +
			"register there under any address. A member that is in no address given to galeratop and in no\n" +
			"wsrep_cluster_address of a trusted server is shown, but is not sent the account's password until you\n" +
			"accept it. So is a replica that only its source lists. This applies to this user on this machine.",
		Example: "galeratop accept 10.0.0.14:3306",
		Args:    cobra.MinimumNArgs(1),
	}
	c.Flags().StringVar(&cluster, "cluster", "", "wsrep_cluster_name, if several clusters have such a node")
	c.RunE = a.command(func(_ context.Context, names []string) error {
		for _, name := range names {
			if err := a.mark(roster.Usual(), roster.Clusters.Accept, name, cluster, "is accepted; running consoles connect to it within a minute"); err != nil {
				return err
			}
		}
		return nil
	})
	return c
}
