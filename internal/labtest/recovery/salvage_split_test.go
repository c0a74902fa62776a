package recovery

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// split is two Primary Components of one node each, with a common past. The application's schema is app.
type split struct {
	testing.TB
	kept, lost *cluster.Node
}

// startSides returns two servers that are never members of the same group.
func startSides(tb testing.TB, options ...cluster.Option) (kept, lost *cluster.Node) {
	options = append(options, cluster.WithOption("wsrep_cluster_address", "gcomm://"), cluster.WithLifetime(time.Hour))
	c := cluster.Start(tb, 2, append(options, cluster.WithTimeouts(cluster.Short))...)
	return c.Node(1), c.Node(2)
}

// install makes the node a new cluster, so that nothing of an earlier case is in its data or its gcache.
func (s split) install(n *cluster.Node, schema string) {
	n.Crash()
	must(s, n.Reinstall(s.Context()))
	must(s, n.Bootstrap(s.Context()))
	must(s, n.Exec(s.Context(), "CREATE DATABASE app"))
	s.sql(n, schema)
}

// part bootstraps both sides from the data of the kept one. That takes no timeout of the group and no state transfer.
func (s split) part() {
	ctx := s.Context()
	s.lost.Crash()
	must(s, s.lost.Wipe(ctx))
	must(s, s.kept.Stop(ctx))
	must(s, exec.CommandContext(ctx, "cp", "-a", s.kept.DataDir+"/.", s.lost.DataDir).Run())
	must(s, s.kept.Launch(ctx))
	must(s, s.lost.Launch(ctx))
	must(s, s.kept.WaitSynced(ctx))
	must(s, s.lost.WaitSynced(ctx))
}

// client gives its input to the mariadb client, which is one new connection.
func (s split) client(n *cluster.Node, input string, flags ...string) program.Outcome {
	args := append([]string{"--no-defaults", "-NS", n.Socket, "-ulab", "-plab"}, flags...)
	c := exec.CommandContext(s.Context(), "mariadb", args...)
	var out, said strings.Builder
	c.Stdin, c.Stdout, c.Stderr = strings.NewReader(input), &out, &said
	if err := c.Run(); c.ProcessState == nil {
		s.Fatal(err)
	}
	return program.Outcome{Out: out.String(), Err: said.String(), Code: c.ProcessState.ExitCode()}
}

// sql runs statements of the application, which must succeed, and returns their rows.
func (s split) sql(n *cluster.Node, statements string) string {
	s.Helper()
	got := s.client(n, statements, "app")
	if got.Code != 0 {
		s.Fatalf("%s: %s", n.Name, got.Err)
	}
	return strings.TrimSuffix(got.Out, "\n")
}

// dump returns all rows in the application's schema.
func (s split) dump(n *cluster.Node) string {
	var selects strings.Builder
	for table := range strings.FieldsSeq(s.sql(n, "SHOW TABLES")) {
		fmt.Fprintf(&selects, "SELECT '%s'; SELECT * FROM `%[1]s`;", table)
	}
	return s.sql(n, selects.String())
}

// salvage returns the folder that it has written.
func (s split) salvage(flags ...string) string {
	dir := filepath.Join(s.TempDir(), "out")
	args := append([]string{
		"salvage", "--no-defaults", "-ulab", "-plab", "-o", dir,
		"--lost", s.lost.DataDir + "/galera.cache", "--kept", s.kept.DataDir + "/galera.cache",
	}, flags...)
	got := program.Run(s, append(args, s.kept.Address)...)
	if _, err := os.Stat(dir + "/restore.sql"); err != nil {
		s.Fatalf("%v: %+v", err, got)
	}
	s.Cleanup(func() {
		if s.Failed() {
			s.Logf("salvage %s:\n%.2000s%s", flags, got.Out, got.Err)
		}
	})
	return dir
}

var aboutIDs = regexp.MustCompile(`(?m)^  # (".*# (if all are ids|unless it))`)

// plan is salvage, if asked for a second time with the rules that it proposes, and a yes to its questions about ids.
func (s split) plan(withRules bool) string {
	dir := s.salvage()
	if !withRules {
		return dir
	}
	text, err := os.ReadFile(dir + "/rules.toml")
	if err == nil {
		err = os.WriteFile(dir+"/rules.toml", aboutIDs.ReplaceAll(text, []byte("  $1")), 0o600)
	}
	if err != nil {
		s.Fatal(err)
	}
	return s.salvage("--rules", dir+"/rules.toml")
}

// A way is how a person gives a file to the client.
type way int

const (
	piped way = iota // as the manual says
	forced
	sourced
)

func (s split) run(n *cluster.Node, file string, how way) program.Outcome {
	if how == sourced {
		return s.client(n, "source "+file)
	}
	text, err := os.ReadFile(file)
	must(s, err)
	if how == forced {
		return s.client(n, string(text), "--binary-mode", "--force")
	}
	return s.client(n, string(text), "--binary-mode")
}

// restore runs restore.sql on the kept side twice, and returns the outcome of the first run.
func (s split) restore(dir string, how way) program.Outcome {
	got := s.run(s.kept, dir+"/restore.sql", how)
	s.Cleanup(func() {
		if s.Failed() {
			s.Logf("restore.sql ended with %d:\n%.1000s\n%.1000s", got.Code, got.Out, got.Err)
		}
	})
	once := s.dump(s.kept)
	s.run(s.kept, dir+"/restore.sql", how)
	if s.dump(s.kept) != once {
		s.Error("the second run changed something")
	}
	return got
}
