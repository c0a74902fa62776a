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

// stateDir is what a command remembers between its runs. Its paths are "" if the user has no home directory.
type stateDir struct {
	path     string // shared with the services and their group, if the user is in it
	own      string // for what concerns only this user, or one of their processes
	partings *splitbrain.Store
}

func openState(env config.Env) stateDir {
	stateHome := env.Get("XDG_STATE_HOME")
	path := statefile.SharedDirOf(stateHome, env.Home)
	partings := splitbrain.New(statefile.In(path, statefile.Partings))
	return stateDir{path: path, own: statefile.DirOf(stateHome, env.Home), partings: partings}
}

// joinState is openState for a command that uses what the directory knows.
func joinState(std *streams, env config.Env) stateDir {
	d := openState(env)
	done := new(statefile.Errand).Do(joinLimit, func() {
		added, err := d.bringOwn()
		if err != nil {
			std.warn(model.Printable("not all of "+d.own+" is shared yet: "+err.Error(), 500))
		} else if added {
			std.warn("what " + d.own + " knew is now shared with the group " + statefile.Package.Account)
		}
	})
	if !done {
		std.warn("not all of " + d.own + " is shared yet: a disk hangs, or another galeratop is suspended")
	}
	return d
}

// joinLimit bounds the wait for the user's own files.
const joinLimit = 5 * time.Second

func (d stateDir) file(name string) string { return statefile.In(d.path, name) }

func (d stateDir) roster() roster.File { return roster.File{Path: d.file(statefile.Members)} }

func (d stateDir) acks() *actions.Acks {
	a := actions.Acks{By: statefile.Who()}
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
