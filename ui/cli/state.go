package cli

import (
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// stateDir is what a command remembers between its runs. Its path is "" if the user has no home directory.
type stateDir struct {
	path     string
	partings *splitbrain.Store
}

func openState(env config.Env) stateDir {
	path := statefile.DirOf(env.Get("XDG_STATE_HOME"), env.Home)
	return stateDir{path: path, partings: splitbrain.New(statefile.In(path, statefile.Partings))}
}

func (d stateDir) file(name string) string { return statefile.In(d.path, name) }

func (d stateDir) roster() roster.File { return roster.File{Path: d.file(statefile.Members)} }

func (d stateDir) acks() *actions.Acks {
	var a actions.Acks
	a.File.Path = d.file(statefile.Acks)
	return &a
}

func (d stateDir) auditPath() (string, error) {
	if d.path == "" {
		return "", statefile.ErrNoAudit
	}
	return d.file(statefile.Audit), nil
}

// history reads the journal for the diagnosis. A journal that is damaged is reported by any action.
func (d stateDir) history(cluster string) *actions.History {
	path, err := d.auditPath()
	if err != nil {
		return &actions.History{}
	}
	h, _ := (&actions.Audit{Path: path}).History(cluster)
	return h
}

func (d stateDir) unfinishedIndex(cluster string) *model.IndexChange {
	return alter.Standing(d.history(cluster), time.Now())
}

func (d stateDir) desyncs(cluster string) []model.OwnDesync { return alter.Desyncs(d.history(cluster)) }
