package cli

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/terminal/wrap"
	"github.com/galeratop/galeratop/internal/writeset/salvage"
	"github.com/galeratop/galeratop/internal/writeset/sides"
	"github.com/galeratop/galeratop/model"
	"github.com/spf13/cobra"
)

const salvageHelp = `salvage turns the writes that a split brain has lost into files for you to review.
It changes no server.

restore.sql has the transactions that still fit. held-back.txt and held-back.json list all others, with the reason.
Without FILE, it takes what recover has saved last. Name the cluster if the definitions of the tables were not saved:
the account then needs PROCESS, and SELECT and TRIGGER on those tables.`

type salvageOptions struct {
	output      string
	lost, kept  []string
	fork        int64
	despiteGaps bool
}

func (a *app) salvage() *cobra.Command {
	var f config.Flags
	var o salvageOptions
	c := &cobra.Command{
		Use:     "salvage [flags] [FILE] [CLUSTER]",
		Short:   "Get back the writes that a split brain has lost",
		Long:    salvageHelp,
		Example: "galeratop salvage\ngaleratop salvage --lost db3/galera.cache --kept db1/galera.cache --ssh db1",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = a.clusterCommand(&f, func(ctx context.Context) error { return a.runSalvage(ctx, f, &o) })
	c.Flags().StringVarP(&o.output, "output", "o", "", "the new `folder` for the files (default salvage-DATE-TIME)")
	c.Flags().StringArrayVar(&o.lost, "lost", nil, "`path` of a copy of the losing side's gcache or data directory")
	c.Flags().StringArrayVar(&o.kept, "kept", nil, "`path` of the same of the kept side")
	c.MarkFlagsRequiredTogether("lost", "kept")
	c.Flags().Int64Var(&o.fork, "from-seqno", 0, "the first seqno at which those copies differ, if they do not show it")
	c.Flags().BoolVar(&o.despiteGaps, "despite-gaps", false, "also write SQL that may depend on unread transactions")
	privacyFlag(c.Flags(), &f)
	connectFlags(c.Flags(), &f)
	return c
}

func (a *app) runSalvage(ctx context.Context, f config.Flags, o *salvageOptions) error {
	saved, err := a.lostWrites(ctx, &f, o)
	if err != nil {
		return usage("%w", err)
	}
	if namesServers := len(f.Args) > 0 || cmp.Or(f.Host, f.Kube, f.Socket) != ""; namesServers {
		if err := a.defineTables(ctx, &f, saved); err != nil {
			return err
		}
	}
	plan := salvage.NewPlan(saved, o.despiteGaps)
	dir := cmp.Or(o.output, time.Now().Format("salvage-20060102-150405"))
	if err := writeSalvage(dir, plan, f.Privacy); err != nil {
		return usage("%w; name a new folder with --output", err)
	}
	for _, line := range salvageReport(dir, plan, f.Privacy) {
		_, err = io.WriteString(a.out, wrap.Hanging("", model.Printable(line, 0), a.columns()))
	}
	return err
}

// lostWrites takes the file, if there is one, from the arguments.
func (a *app) lostWrites(ctx context.Context, f *config.Flags, o *salvageOptions) (*salvage.Saved, error) {
	if o.lost != nil {
		return compareCopies(ctx, o)
	}
	dir := salvage.Dir(statefile.Dir())
	paths := salvage.Files(dir)
	if len(f.Args) > 0 && namesFiles(&config.Flags{Args: f.Args[:1], ConfigFile: f.ConfigFile}) {
		paths, f.Args = f.Args[:1], f.Args[1:]
	}
	if len(paths) == 0 {
		return nil, errors.New("recover has saved no lost writes in " + dir + ": name the file, or use --lost and --kept")
	}
	path := paths[len(paths)-1]
	if len(paths) > 1 {
		a.warn(fmt.Sprintf("reading the newest of %d saved files; name another to read that: %s", len(paths), path))
	}
	return salvage.Open(path)
}

func compareCopies(ctx context.Context, o *salvageOptions) (*salvage.Saved, error) {
	lost, lostErr := sides.Copies(o.lost...)
	kept, keptErr := sides.Copies(o.kept...)
	if err := cmp.Or(lostErr, keptErr); err != nil {
		return nil, err
	}
	both := sides.Compare(ctx, o.fork, lost, kept)
	if unread := cmp.Or(both[0].Unread, both[1].Unread); unread != "" {
		return nil, errors.New(unread)
	}
	return &salvage.Saved{Lost: both[0], Kept: both[1]}, nil
}

func (a *app) defineTables(ctx context.Context, f *config.Flags, saved *salvage.Saved) error {
	t, err := a.target(ctx, *f)
	if err != nil {
		return err
	}
	f.Privacy = t.Privacy
	s, stop, err := start(ctx, quietCollector(t), t, false)
	if err != nil {
		return err
	}
	stop()
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool {
		return n.Synced() && (saved.Kept.History == "" || n.Status().ClusterStateUUID == saved.Kept.History)
	})
	if i < 0 {
		return noAnswer("no Synced node has the history of %s, %s: is this the right cluster?", saved.Kept.Node,
			saved.Kept.History)
	}
	session, err := ask.Dial(ctx, t.Driver, s.Nodes[i].Address, model.Num{})
	if err != nil {
		return err
	}
	defer session.Close()
	return saved.Define(ctx, session)
}

// writeSalvage overwrites nothing: a person may have edited an earlier result.
func writeSalvage(dir string, plan *salvage.Plan, private bool) error {
	err := os.MkdirAll(dir, 0o700)
	write := func(name string, content func(*bufio.Writer)) {
		var file *os.File
		if err == nil {
			file, err = os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		}
		if err == nil {
			out := bufio.NewWriter(file)
			content(out)
			err = errors.Join(out.Flush(), file.Close())
		}
	}
	list := plan.List(private)
	write("held-back.txt", list.WriteText)
	write("held-back.json", func(out *bufio.Writer) {
		_ = json.NewEncoder(out).Encode(list) //nolint:errchkjson // see Flush
	})
	if !private {
		write("restore.sql", plan.WriteSQL)
	}
	return err
}

func salvageReport(dir string, plan *salvage.Plan, private bool) []string {
	var reasons lists.Groups[salvage.Reason, *salvage.Entry]
	for _, e := range plan.Held {
		reasons.Add(e.Reason, e)
	}
	counts := make([]string, len(reasons.Keys))
	for i, reason := range reasons.Keys {
		counts[i] = fmt.Sprintf("; %s: %d", reason, len(reasons.Of[reason]))
	}
	held := fmt.Sprint("Held back: ", len(plan.Held), ", in ", filepath.Join(dir, "held-back.txt"),
		strings.Join(counts, ""))
	where := "in " + filepath.Join(dir, "restore.sql")
	if private {
		where = "but privacy mode writes no SQL"
	}
	lines := slices.Concat([]string{
		"Lost, on " + strings.TrimSuffix(plan.Lost.Node+" of "+plan.Cluster, " of ") + ": " + plan.Lost.Line(),
		"Kept, on " + plan.Kept.Node + ": " + plan.Kept.Line(),
	}, plan.Lost.Notes, plan.Kept.Notes, []string{fmt.Sprint("Can be restored: ", len(plan.Restored), ", ", where), held})
	if len(plan.Restored) > 0 && !private {
		lines = append(lines, "The SQL creates a table galeratop_salvaged, so that it applies nothing twice.")
	}
	if reasons.Of[salvage.NoDefinition] != nil {
		lines = append(lines, "The definitions of some tables are unknown. Run this again with --ssh HOST, "+
			"or with the cluster and an account that has PROCESS, SELECT and TRIGGER.")
	}
	if reasons.Of[salvage.Gap] != nil {
		lines = append(lines, "--despite-gaps writes SQL for more of them, but rows may then refer to the wrong parent row.")
	}
	return append(lines, "Nothing was changed. Review the files: galeratop does not know your business rules.")
}
