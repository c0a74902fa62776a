package look

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/host/resources"
	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/internal/server/cost"
	"github.com/galeratop/galeratop/internal/server/optionpaths"
	"github.com/galeratop/galeratop/model"
)

const slowInterval = 10 * time.Minute

// fromSlowChecks are the rules whose findings should go soon after their cause.
var fromSlowChecks = []string{"running-out", "restart-fails", "unwritable", "time-zones-differ"}

// Routine checks a node that works for what would make it fail later. n has the results of the last time.
func (l *Looker) Routine(ctx context.Context, s *model.Snapshot, n *model.Node) clue.Routine {
	before := n.Found.Routine
	now, slow := clue.Routine{Slow: before.Slow}, slowIsDue(s, n)
	var all safe.Group
	var next *preflight.Facts
	if slow {
		now.Slow = clue.Slow{At: s.At}
		all.Go(func() {
			next = l.readNextStart(ctx, s, n) // first, so that the connection is short
			l.askServer(ctx, s, n, next, &now.Slow)
		})
	}
	name, _ := l.Hosts.Of(n)
	reader, err := resources.Open(ctx, l.Hosts.Transport, name)
	if err != nil { // a blind spot says so
		all.Wait()
		return now
	}
	defer reader.Close()
	now.Host = reader.Limits(ctx, resources.ServerOf(n, s.At), directories(n))
	clue.Follow(now.Host, before.Host, s.At)
	if slow {
		now.Slow.Unwritable = reader.Unwritable(ctx)
	}
	all.Wait()
	if next != nil {
		now.Slow.Faults = append(now.Slow.Faults, missingPaths(ctx, reader, next.Options.Value.Values)...)
	}
	return now
}

func missingPaths(ctx context.Context, reader *resources.Reader, values map[string]string) (faults []clue.Start) {
	all, provider := optionpaths.OfServer(values), model.ProviderOptions(values["wsrep_provider_options"])
	tls, set := model.ParseBool(provider["socket.ssl"])
	for _, name := range slices.Sorted(maps.Keys(optionpaths.OfProvider)) {
		if use := optionpaths.OfProvider[name]; use != optionpaths.ReadsFile || tls || !set {
			all = append(all, optionpaths.Path{Option: name, Value: provider[name], Use: use})
		}
	}
	for _, p := range all {
		if file := p.Use.Needs(p.Value); file != "" && !host.IsNoDataDir(p.Value) && reader.Lacks(ctx, file) {
			faults = append(faults, clue.Start{
				Text: "would not rejoin after a restart: " + p.Option + " needs " + file + ", which does not exist",
				Do:   []string{"Create it, or correct " + p.Option + " in the option files."},
			})
		}
	}
	return faults
}

// slowIsDue spares a server that has no connection or time to give.
func slowIsDue(s *model.Snapshot, n *model.Node) bool {
	connections := clue.Limit{Used: n.Status().ThreadsConnected.V, Most: model.ParseNum(n.Setting("max_connections")).V}
	if connections.Tight() || cost.LoadOf(n.Status(), s.At).PiledUp() {
		return false
	}
	last := n.Found.Routine.Slow.At
	return s.At.Sub(last) >= slowInterval || n.Since.After(last) ||
		slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
			return slices.Contains(fromSlowChecks, f.Rule) && slices.Contains(f.Nodes, n.ID)
		})
}

func (l *Looker) askServer(
	ctx context.Context, s *model.Snapshot, n *model.Node, next *preflight.Facts, slow *clue.Slow,
) {
	session, err := ask.Dial(ctx, l.Driver, n.Address, model.Num{})
	if err != nil {
		slow.Unread = true
		return
	}
	defer session.Close()
	slow.Zone, slow.Accounts = readZone(ctx, session, s.At), readAccounts(ctx, session)
	slow.Limits = readLimits(ctx, session)
	if next != nil {
		slow.Faults = faultsOf(ctx, session, next)
	}
	if first := slices.IndexFunc(s.Nodes, (*model.Node).Synced); first >= 0 && s.Nodes[first] == n { // all have the same
		ids, cut := readIDs(ctx, session)
		slow.Limits, slow.IDsCut = append(slow.Limits, ids...), cut
	}
	clue.Follow(slow.Limits, n.Found.Routine.Slow.Limits, s.At)
}

// readNextStart returns what the host has for the next start, or nil if its files are not what decides that.
func (l *Looker) readNextStart(ctx context.Context, s *model.Snapshot, n *model.Node) *preflight.Facts {
	way := l.Hosts.Transport.Bundled()
	if !l.Hosts.Known() || n.Pod != nil || n.WithoutGalera() || way.InContainer() {
		return nil
	}
	name, facts := l.Hosts.Of(n)
	if unit := host.ReadUnit(ctx, way, name, facts); unit.Known() {
		facts = facts.WithUnit(&unit.Value)
	}
	f := &preflight.Facts{Name: n.Name, Self: n.ID, Snapshot: s, State: &host.State{}}
	f.Options = host.ReadEffective(ctx, way, name, facts)
	values := f.Options.Value.Values
	if values["wsrep_cluster_address"] == "" && f.Options.Value.Faults == nil { // it was started with other options
		return nil
	}
	f.Provider = host.Exists(ctx, way, name, values["wsrep_provider"])
	transfer := host.ReadTransfer(ctx, way, name, facts)
	f.Around = &preflight.Around{
		Build: galera.Build{Flavour: facts.Flavour, Release: n.Sample.Server.Release}, Transfer: transfer,
		Donors: []preflight.Donor{{Node: n, Transfer: transfer}},
	}
	return f
}

var unknownOption = regexp.MustCompile(`unknown (?:variable|option) '(?:--)?([\w-]+)`)

func faultsOf(ctx context.Context, session *ask.Session, f *preflight.Facts) []clue.Start {
	// The check of the options loads no plugin that was installed by SQL, but a real start does.
	f.Options.Value.Faults = slices.DeleteFunc(f.Options.Value.Faults, func(fault string) bool {
		found := unknownOption.FindStringSubmatch(fault)
		return found != nil && knowsOption(ctx, session, strings.ReplaceAll(found[1], "-", "_"))
	})
	accounts := &f.Around.Donors[0].Accounts
	if accounts.Unknown = "not needed"; f.Around.Transfer.Value.User != "" {
		if all, err := session.Accounts(ctx); err == nil {
			accounts.Value, accounts.Unknown = all, ""
		}
	}
	return preflight.Latent(f)
}
