package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// newConfigCommand writes, finds and validates the configuration file.
func newConfigCommand(std *streams, env config.Env) *cobra.Command {
	var file string
	c := &cobra.Command{Use: "config", Short: "Write, find or validate the configuration file"}
	c.PersistentFlags().StringVar(&file, "config", "", "configuration file instead of the usual one")
	path := func() string {
		if file != "" {
			return file
		}
		return config.Path(env)
	}
	c.AddCommand(
		&cobra.Command{
			Use: "init", Short: "Write a commented configuration file; never overwrites one", Args: cobra.NoArgs,
			RunE: command(func(context.Context, []string) error {
				if err := config.WriteSample(path()); err != nil {
					return err
				}
				_, err := fmt.Fprintln(std.out, "wrote", path())
				return err
			}),
		},
		&cobra.Command{
			Use: "path", Short: "Print the path of the configuration file", Args: cobra.NoArgs,
			RunE: command(func(context.Context, []string) error {
				_, err := fmt.Fprintln(std.out, cmp.Or(file, config.PathsInUse(env)[0]))
				return err
			}),
		},
		&cobra.Command{
			Use: "check", Short: "Validate the configuration file without connecting", Args: cobra.NoArgs,
			RunE: command(func(context.Context, []string) error { return checkConfig(std, env, file) }),
		},
	)
	return c
}

func checkConfig(std *streams, env config.Env, file string) error {
	if file != "" {
		return checkConfigFile(std, env, file)
	}
	var failed error
	for _, path := range config.PathsInUse(env) {
		if !config.IsTeamFile(path) {
			path = "" // it need not exist
		}
		failed = cmp.Or(failed, checkConfigFile(std, env, path))
	}
	if hint := config.NotShared(); hint != "" && failed == nil {
		std.warn(hint)
	}
	return failed
}

func checkConfigFile(std *streams, env config.Env, file string) error {
	r, err := config.Check(env, file)
	if err != nil {
		return err
	}
	if !r.Exists {
		_, err := fmt.Fprintf(std.out, "%s does not exist; galeratop config init creates it\n", r.Path)
		return err
	}
	bad := 0
	for _, c := range r.Clusters {
		text := c.Summary
		if c.Err != nil {
			text = "error: " + c.Err.Error()
			bad++
		}
		_, _ = fmt.Fprintf(std.out, "%s: %s\n", c.Name, text)
		if c.Target != nil {
			printHostCommands(std.out, c.Target)
			for _, b := range c.Target.Balancers {
				_, _ = fmt.Fprintf(std.out, "%s: balancer %s: %s at %s\n",
					c.Name, b.Name, b.Kind.Name(), model.Printable(b.Place(), 300))
			}
		}
		for _, w := range c.Warnings {
			_, _ = fmt.Fprintf(std.out, "%s: warning: %s\n", c.Name, w)
		}
	}
	if bad > 0 {
		return usage("%s: %d of %d clusters cannot be used", r.Path, bad, len(r.Clusters))
	}
	_, err = fmt.Fprintf(std.out, "%s: ok\n", r.Path)
	return err
}
