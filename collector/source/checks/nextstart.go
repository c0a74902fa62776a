package checks

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// startReading is what a member's files say of its next start.
type startReading struct {
	faults      []model.StartFault
	sstPassword *bool
	files       *model.FileSettings
}

// nextStart looks for what would fail a member's next start or SST. A container's options are not in its files.
func (c *Site) nextStart() source.Source {
	return &source.Of[startReading]{
		ID: "next-start", What: "the next start or SST", Every: seldom, Timeout: hostTimeout, Wait: source.UsualWait,
		Applies: func(j source.Job) bool {
			inContainer := j.Node.Pod != nil || c.Hosts.Transport.InContainer()
			return j.Node.InGroup() && !inContainer
		},
		Read: c.readNextStart,
		Put: func(j source.Job, known startReading) {
			j.Node.Found.StartFaults, j.Node.Found.SSTPassword = known.faults, known.sstPassword
			j.Node.Found.Files = cmp.Or(known.files, j.Node.Found.Files)
		},
	}
}

func (c *Site) readNextStart(ctx context.Context, j source.Job, known *startReading) error {
	if !c.Hosts.Known() {
		return source.ErrNoHost
	}
	if isBusy(j) {
		return cost.ErrRefused
	}
	f, err := c.startFacts(ctx, j)
	if err != nil {
		return err
	}
	if err := c.dropPluginOptions(ctx, j, &f.Options.Value); err != nil {
		return err
	}
	var filesErr error
	known.files, filesErr = c.readFileSettings(ctx, j, f.Options.Value.All)
	accountErr := c.addAccounts(ctx, j, f)
	known.faults = preflight.Latent(f)
	pathsErr := c.onHost(ctx, j.Node, func(reader *resources.Reader) error {
		if !reader.Find(ctx, resources.ServerOf(j.Node, j.At)) {
			return errNoProcess
		}
		known.faults = append(known.faults, missingPaths(ctx, reader, f.Options.Value.Values)...)
		return nil
	})
	if !f.Around.Transfer.Known() {
		return errors.New(f.Around.Transfer.Unknown)
	}
	known.sstPassword = new(f.Around.Transfer.Value.HashStart != "")
	return cmp.Or(accountErr, pathsErr, filesErr)
}

func (c *Site) startFacts(ctx context.Context, j source.Job) (*preflight.Facts, error) {
	n, way := j.Node, c.Hosts.Transport.Bundled()
	name, facts := c.Hosts.Of(n)
	if unit := host.ReadUnit(ctx, way, name, facts); unit.Known() {
		facts = facts.WithUnit(&unit.Value)
	}
	f := &preflight.Facts{Name: n.Name, Self: n.ID, Snapshot: j.Snapshot, State: &host.State{}}
	f.Options = host.ReadEffective(ctx, way, name, facts)
	if !f.Options.Known() {
		return nil, errors.New(f.Options.Unknown)
	}
	values := f.Options.Value.Values
	if values["wsrep_cluster_address"] == "" && f.Options.Value.Faults == nil {
		return nil, source.Denied("the server runs with other option files: set defaults_file for its service", "")
	}
	f.Provider = host.Exists(ctx, way, name, values["wsrep_provider"])
	transfer := host.ReadTransfer(ctx, way, name, facts)
	f.Around = &preflight.Around{
		Build: galera.Build{Flavour: facts.Flavour, Release: n.Sample.Server.Release}, Transfer: transfer,
		Donors: []preflight.Donor{{Node: n, Transfer: transfer}},
	}
	return f, nil
}

var unknownOption = regexp.MustCompile(`unknown (?:variable|option) '(?:--)?([\w-]+)`)

// dropPluginOptions asks the running server about unknown options. The check of the files loads no plugin that was
// installed by SQL, but a real start does.
func (c *Site) dropPluginOptions(ctx context.Context, j source.Job, options *host.Effective) error {
	if !slices.ContainsFunc(options.Faults, unknownOption.MatchString) {
		return nil
	}
	return c.onServer(ctx, j, func(session *db.Session) (err error) {
		options.Faults = slices.DeleteFunc(options.Faults, func(fault string) (known bool) {
			if found := unknownOption.FindStringSubmatch(fault); found != nil && err == nil {
				known, err = knowsOption(ctx, session, strings.ReplaceAll(found[1], "-", "_"))
			}
			return known
		})
		return err
	})
}

func knowsOption(ctx context.Context, session *db.Session, name string) (known bool, err error) {
	sql := "SHOW GLOBAL VARIABLES WHERE Variable_name = " + quote.Literal(name)
	if err := session.Rows(ctx, sql, 1, func(db.Row) { known = true }); err != nil || known {
		return known, err
	}
	return hasPlugin(ctx, session, name)
}

func (c *Site) addAccounts(ctx context.Context, j source.Job, f *preflight.Facts) error {
	accounts := &f.Around.Donors[0].Accounts
	accounts.Unknown = "not read"
	if f.Around.Transfer.Value.User == "" || f.Options.Value.Values["wsrep_sst_method"] != "mariabackup" {
		return nil
	}
	return c.onServer(ctx, j, func(session *db.Session) error {
		all, err := session.Accounts(ctx)
		if db.IsServerError(err, db.Denied...) {
			return source.Denied("checking the SST account needs "+readsAccounts, readsAccounts)
		}
		if err == nil {
			accounts.Value, accounts.Unknown = all, ""
		}
		if len(all) > 0 && all[0].Locked == model.Unknown {
			const grant = "SELECT ON mysql.global_priv"
			return source.Denied("whether the SST account is locked needs "+grant, grant)
		}
		return err
	})
}

func missingPaths(ctx context.Context, reader *resources.Reader, values map[string]string) (faults []model.StartFault) {
	all := append(settings.ServerPaths(values), settings.KeyPaths(values)...)
	provider := model.ProviderOptions(values["wsrep_provider_options"])
	tls, set := model.ParseBool(provider["socket.ssl"])
	for _, name := range slices.Sorted(maps.Keys(settings.ProviderPaths)) {
		if use := settings.ProviderPaths[name]; use != settings.ReadsFile || tls || !set {
			all = append(all, settings.Path{Option: name, Value: provider[name], Use: use})
		}
	}
	for _, p := range all {
		file := p.Use.Needs(p.Value)
		needs := "would not rejoin after a restart: " + p.Option + " needs " + file
		switch {
		case file == "" || host.IsNoDataDir(p.Value):
		case reader.Lacks(ctx, file):
			faults = append(faults, model.StartFault{
				Text: needs + ", which does not exist",
				Do:   []string{"Create it, or correct " + p.Option + " in the option files."},
			})
		case p.Use == settings.ReadsFile && reader.Forbids(ctx, file):
			faults = append(faults, model.StartFault{
				Text: needs + ", which the server's user cannot read", Do: []string{"Correct its owner or its mode."},
			})
		}
	}
	return faults
}
