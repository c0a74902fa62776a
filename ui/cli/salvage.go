package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/textfile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const salvageHelp = `salvage turns the writes that a split brain has lost into files for you to review.
It changes no server.

lost-rows.sql loads all lost rows into a schema of their own, where you can query them. restore.sql puts back the
pieces of work that still fit, each whole or not at all. held-back.txt and held-back.json list all others, with the
reason. rules.toml proposes how to get more back, as with new ids for rows whose ids are taken: review it, and run
salvage again with --rules.

It reads all files that recover has saved of one split: that of FILE, or else the last. Name further files if a
colleague has saved them. Name the cluster if the definitions of the tables were not saved: the account then needs
PROCESS, and SELECT and TRIGGER on those tables.

Lost writes are a warning until all are restored, or dismissed. With the cluster, salvage says which colleague has
saved them, and after a complete restore it notes that on the hosts.`

type salvageOptions struct {
	output      string
	rules       string
	lost, kept  []string
	fork        int64
	despiteGaps bool
	dismiss     bool
}

func newSalvageCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o salvageOptions
	c := &cobra.Command{
		Use:   "salvage [flags] [FILE...] [CLUSTER]",
		Short: "Get back the writes that a split brain has lost",
		Long:  salvageHelp,
		Example: "galeratop salvage -o lost\ngaleratop salvage --rules lost/rules.toml -o lost2\n" +
			"galeratop salvage --lost db3/galera.cache --kept db1/galera.cache --ssh db1",
		Args: cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		return runSalvage(ctx, std, res, sessions, f, &o)
	})
	c.Flags().StringVarP(&o.output, "output", "o", "", "the new `folder` for the files (default salvage-DATE-TIME)")
	c.Flags().StringVar(&o.rules, "rules", "", "apply the rules in this `file`: a rules.toml that you have reviewed")
	c.Flags().StringArrayVar(&o.lost, "lost", nil, "`path` of a copy of the losing side's gcache or data directory")
	c.Flags().StringArrayVar(&o.kept, "kept", nil, "`path` of a copy of the kept side's gcache or data directory")
	c.MarkFlagsRequiredTogether("lost", "kept")
	c.Flags().Int64Var(&o.fork, "from-seqno", 0, "the first seqno at which those copies differ, if they do not show it")
	c.Flags().BoolVar(&o.despiteGaps, "despite-gaps", false, "also write SQL that may depend on unread transactions")
	c.Flags().BoolVar(&o.dismiss, "dismiss", false, "do without the writes that are not restored, and end their warning")
	for _, other := range []string{"output", "rules", "lost"} {
		c.MarkFlagsMutuallyExclusive("dismiss", other)
	}
	privacyFlag(c.Flags(), &f)
	connectFlags(c.Flags(), &f)
	return c
}

func runSalvage(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o *salvageOptions,
) (err error) {
	if o.dismiss {
		return dismissLosses(ctx, std, res, sessions, f)
	}
	var named []string
	for o.lost == nil && len(f.Args) > 0 &&
		namesFiles(res.env, &config.Flags{Args: f.Args[:1], ConfigFile: f.ConfigFile}) {
		named, f.Args = append(named, f.Args[0]), f.Args[1:]
	}
	store := sessions.state().partings
	_ = store.Err() // it reads the record; without that, the files of this machine are still found
	var t *config.Target
	var s *model.Snapshot
	if namesServers(&f) {
		if t, err = res.target(ctx, f); err != nil {
			return err
		}
		if s, err = trackLosses(ctx, std, sessions, t); err != nil {
			return err
		}
	}
	wantsFiles := named != nil || o.lost != nil || cmp.Or(o.output, o.rules) != ""
	if !wantsFiles && s != nil && reportEnded(std, store.Losses(s)) {
		return nil
	}
	memory, restore := limitMemory()
	defer restore()
	dir := cmp.Or(o.output, time.Now().Format("salvage-20060102-150405"))
	job := &salvageJob{memory: memory, result: salvage.Result{Dir: dir, Private: res.private()}}
	return job.supervise(ctx, func() (err error) {
		if job.saved, err = lostWrites(ctx, std, sessions.state(), named, store.Losses(s), o); err != nil {
			return usage("%w", err)
		}
		if s != nil {
			if job.dial, err = defineFrom(ctx, t, s, job.saved); err != nil {
				return err
			}
		}
		return job.run(ctx, std, o)
	})
}

// limitMemory returns the heap that salvage may take. Go's own GOMEMLIMIT is how a person grants more. A lower one only
// paces the garbage collector, since it must not cost the lost rows.
func limitMemory() (memory int64, restore func()) {
	if granted := debug.SetMemoryLimit(-1); granted != math.MaxInt64 {
		return max(granted, salvage.UsualMemory), func() {}
	}
	debug.SetMemoryLimit(salvage.UsualMemory)
	return salvage.UsualMemory, func() { debug.SetMemoryLimit(math.MaxInt64) }
}

// salvageJob turns what was saved into a result.
type salvageJob struct {
	saved  *salvage.Saved
	dial   dialer // nil if no cluster is named
	memory int64
	result salvage.Result
	rows   atomic.Pointer[string] // the path of the lost rows, once they are on disk
}

// supervise leaves the work behind at an interrupt, or when it outgrows the memory. Most of it takes no context.
func (j *salvageJob) supervise(ctx context.Context, work func() error) (err error) {
	watched, stop := context.WithCancel(ctx)
	defer stop()
	done, cutShort := make(chan error, 1), make(chan error, 1)
	safe.Go(func() { done <- work() })
	safe.Go(func() { cutShort <- bounded.AwaitMemory(watched, j.memory) })
	select {
	case err = <-done:
	case err = <-cutShort:
		if errors.Is(err, bounded.ErrMemory) {
			err = needsMemory("it has outgrown "+humanize.Bytes(j.memory)+" of memory", 2*j.memory)
		}
	}
	if path := j.rows.Load(); err != nil && path != nil {
		return fmt.Errorf("%w; the lost rows are in %s", err, *path)
	}
	return err
}

// needsMemory offers no restore in parts: a part could bring back half of an order.
func needsMemory(why string, ample int64) error {
	const gib = 1 << 30
	return usage("no restore.sql, since %s: run this again with GOMEMLIMIT=%dGiB and a new --output, on a machine "+
		"with that much memory", why, ample/gib+1)
}

// checkSize refuses what is past a limit. Only copies can have a side that was not read whole, and with those at hand,
// more memory gives a better result than a plan with a gap.
func (j *salvageJob) checkSize(despiteGaps bool) error {
	tooLarge := "side has more than " + humanize.Bytes(sides.Limit()) + " of writes"
	switch changed, most := j.saved.Rows(j.memory); {
	case changed > most:
		return needsMemory("the sides have changed "+humanize.Int(changed)+" rows, and the limit is "+humanize.Int(most),
			j.saved.AmpleMemory())
	case despiteGaps:
		return nil
	case j.saved.Lost.WholeSize > 0:
		return needsMemory("the lost "+tooLarge, j.saved.AmpleMemory())
	case j.saved.Kept.WholeSize > 0:
		return needsMemory("the kept "+tooLarge, j.saved.AmpleMemory())
	}
	return nil
}

type dialer func(context.Context) (*db.Session, error)

func (j *salvageJob) run(ctx context.Context, std *streams, o *salvageOptions) error {
	const unwritten = "%w; name a new folder with --output"
	reading := salvage.NewReading(j.saved)
	rules, err := readRules(reading, o.rules) // a mistake in them must not use up the folder
	if err != nil {
		return usage("--rules %s: %w", o.rules, err)
	}
	path, err := j.result.Begin(reading)
	if err != nil {
		return usage(unwritten, err)
	}
	if path != "" {
		j.rows.Store(&path)
	}
	if err := j.checkSize(o.despiteGaps); err != nil {
		j.warnOfMissingRows(std, o)
		return err
	}
	if !j.saved.IsSmall() && path != "" {
		std.warn("the lost rows are in " + path + "; the other files can take some minutes")
	}
	study := salvage.NewStudy(j.saved)
	if j.dial != nil {
		session, err := j.dial(ctx)
		if err != nil {
			return err
		}
		study.TestGuesses(ctx, session)
		session.Close()
	}
	if !j.result.Private && !j.saved.MySQL {
		j.result.Proposal = study.Propose(o.despiteGaps, rules...)
	}
	j.result.Plan = study.NewPlan(rules, o.despiteGaps)
	if err := j.result.Finish(); err != nil {
		return usage(unwritten, err)
	}
	_, err = io.WriteString(std.out, j.result.Report(std.columns()))
	return err
}

// warnOfMissingRows says what lost-rows.sql lacks, and how to get that in parts.
func (j *salvageJob) warnOfMissingRows(std *streams, o *salvageOptions) {
	switch lost := j.saved.Lost; {
	case lost.WholeSize > 0 && len(lost.Gaps) > 0:
		left := lost.Gaps[:1] // later ones are not in the files either
		std.warn(fmt.Sprintf("lost-rows.sql lacks the seqnos %s, which did not fit. This gets their rows as a part of "+
			"their own; add --host and your login, or the columns have no names:\n"+
			"  galeratop writes --rows-of %d --to-seqno %d %s > more-rows.sql", left,
			max(left[0].First, 1), left[0].Last, model.Printable(quote.ShellLine(o.lost), 0)))
	case lost.Missing() != "":
		std.warn("lost, on " + lost.Node + ": " + lost.Missing())
	}
}

func namesServers(f *config.Flags) bool {
	return len(f.Args) > 0 || cmp.Or(f.Host, f.Kube, f.Socket) != ""
}

func readRules(reading *salvage.Reading, path string) (salvage.Rules, error) {
	if path == "" {
		return nil, nil
	}
	text, err := bounded.ReadFile(path, textfile.MaxTOML)
	if err != nil {
		return nil, err
	}
	return reading.ParseRules(text)
}

// lostWrites starts from the first file that is named, or else from the newest open loss, or else from the newest file.
func lostWrites(
	ctx context.Context, std *streams, state stateDir, named []string, losses []model.LostWrites, o *salvageOptions,
) (*salvage.Saved, error) {
	if o.lost != nil {
		return compareCopies(ctx, o)
	}
	dir := salvage.Dir(state.path)
	own := salvage.Files(dir, salvage.Dir(state.own))
	slices.Reverse(own)
	open, elsewhere := findSaved(losses, slices.Concat(named, own))
	if len(elsewhere) > 0 && len(named)+len(open) == 0 {
		return nil, errors.New(strings.Join(elsewhere, "; ") + ". Get a copy, and name it, or use --lost and --kept")
	}
	for _, line := range elsewhere {
		std.warn("not included: " + line)
	}
	var paths []string
	for _, path := range slices.Concat(named, open, own) {
		paths = lists.AppendNew(paths, path)
	}
	if len(paths) == 0 {
		return nil, errors.New("recover has saved no file in " + dir + ": name the file, or the cluster with host " +
			"access to find a colleague's, or use --lost and --kept")
	}
	saved, unrelated, err := salvage.Gather(paths[0], paths[1:])
	switch {
	case len(unrelated) == 0:
	case slices.Contains(named, unrelated[0]):
		return nil, errors.New(unrelated[0] + " has another side or split than " + paths[0] + ": salvage each by itself")
	case named == nil:
		std.warn("reading the newest split; for another side or split, name its file: " + humanize.Some(unrelated))
	}
	return saved, err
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

func defineTables(
	ctx context.Context, res *resolver, sessions sessionBuilder, f *config.Flags, saved *salvage.Saved,
) error {
	t, err := res.target(ctx, *f)
	if err != nil {
		return err
	}
	s, stop, err := Start(ctx, sessions.quietCollector(t), t, false)
	if err != nil {
		return err
	}
	stop()
	_, err = defineFrom(ctx, t, s, saved)
	return err
}

// defineFrom returns the way to the node that it has asked.
func defineFrom(ctx context.Context, t *config.Target, s *model.Snapshot, saved *salvage.Saved) (dialer, error) {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool {
		return n.Synced() && (saved.Kept.History == "" || n.Status().ClusterStateUUID == saved.Kept.History)
	})
	if i < 0 && saved.Kept.History == "" { // binary logs alone, as those of a server without Galera
		i = slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Sample != nil })
	}
	if i < 0 {
		return nil, noAnswer("no Synced node has the history of %s, %s: is this the right cluster?", saved.Kept.Node,
			saved.Kept.History)
	}
	address := s.Nodes[i].Address
	dial := func(ctx context.Context) (*db.Session, error) { return db.Dial(ctx, t.Driver, address, model.Num{}) }
	session, err := dial(ctx)
	if err != nil {
		return nil, err
	}
	defer session.Close()
	return dial, saved.ReadTables(ctx, session)
}
