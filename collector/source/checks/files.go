package checks

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/settings"
)

// stoppedFiles reads the option files of a member that is down. nextStart reads those of the others.
func (c *Site) stoppedFiles() source.Source {
	return &source.Of[*model.FileSettings]{
		ID: "stopped-files", Every: often, Timeout: hostTimeout, Wait: source.UsualWait,
		Applies: func(j source.Job) bool {
			onHost := c.Hosts.Known() && j.Node.Pod == nil && !c.Hosts.Transport.InContainer()
			// Without a Primary Component, the hosts are needed for the recovery.
			return onHost && j.Node.Link == model.LinkDown && len(j.Primaries()) == 1
		},
		Read: func(ctx context.Context, j source.Job, known **model.FileSettings) (err error) {
			name, facts := c.Hosts.Of(j.Node)
			facts.Flavour = cmp.Or(facts.Flavour, peerServer(j).Flavour)
			effective := host.ReadEffective(ctx, c.Hosts.Transport, name, facts)
			if !effective.Known() {
				return errors.New(effective.Unknown)
			}
			*known, err = c.readFileSettings(ctx, j, effective.Value.All)
			return err
		},
		Put: func(j source.Job, known *model.FileSettings) { j.Node.Found.Files = cmp.Or(known, j.Node.Found.Files) },
	}
}

// peerServer returns what a node runs, or else what its peers run.
func peerServer(j source.Job) model.Server {
	for _, n := range append([]*model.Node{j.Node}, j.Nodes...) {
		if n.Sample != nil {
			return n.Sample.Server
		}
	}
	return model.Server{}
}

// readFileSettings compares a node's option files with what it runs. table is what its server makes of them.
func (c *Site) readFileSettings(
	ctx context.Context, j source.Job, table map[string]string,
) (*model.FileSettings, error) {
	server, way := peerServer(j), c.Hosts.Transport.Bundled()
	name, facts := c.Hosts.Of(j.Node)
	facts.Flavour = server.Flavour
	options := host.ReadFileOptions(ctx, way, name, facts)
	if !options.Known() {
		return nil, errors.New(options.Unknown)
	}
	written := settings.Resolved(options.Value.Values, table)
	found := nextValues(server.Flavour, written, table)
	// The usual sudo rules do not allow this search. It needs none, since anybody can read galeratop's own files.
	if files, err := host.ReadOptionFiles(ctx, way.WithoutSudo(), name, facts, server.Release); err == nil {
		files.Table = table
		isTwice := func(option string) bool { return options.Value.Earlier[option] != "" }
		for _, p := range files.Hiding(isTwice) {
			found.Hiding = append(found.Hiding, model.HidingLine{Option: p.Start.Option(), File: p.File})
		}
	}
	if !j.Node.Up() {
		return found, nil
	}
	return found, c.onServer(ctx, j, func(session *db.Session) (err error) {
		found.Changes, err = changesAtRestart(ctx, session, *j.Node, written)
		return err
	})
}

func nextValues(flavour model.Flavour, written, table map[string]string) *model.FileSettings {
	provider := model.ProviderOptions(written[settings.ProviderList])
	found := &model.FileSettings{Next: map[string]string{}}
	found.Written = slices.AppendSeq(slices.Collect(maps.Keys(written)), maps.Keys(provider))
	for name, value := range table {
		if file := settings.FileSettingOf(written, name); file.Set && settings.FollowsFileLimit(name) {
			value = file.Value
		}
		found.Next[name] = privacy.MaskSetting(name, value)
	}
	for _, name := range append(slices.Collect(maps.Keys(settings.ProviderDefaults)), "gcs.fc_limit") {
		found.Next[name] = settings.ProviderDefault(flavour, name)
	}
	maps.Copy(found.Next, provider)
	delete(found.Next, settings.ProviderList)
	return found
}

func changesAtRestart(
	ctx context.Context, session *db.Session, n model.Node, written map[string]string,
) (changes []model.SettingChange, _ error) {
	n.Sample = &model.Sample{Server: n.Sample.Server}
	begin := time.Now()
	if err := session.AskAll(ctx, db.Settings, n.Sample, 0); err != nil {
		return nil, err
	}
	db.FinishReading(n.Sample, db.Settings, begin, nil)
	for _, change := range settings.AtRestart(&n, written) {
		now, next := privacy.MaskSetting(change.Name, change.Now), privacy.MaskSetting(change.Name, change.Next)
		changes = append(changes, model.SettingChange{Name: change.Name, Now: now, Next: next})
	}
	return changes, nil
}
