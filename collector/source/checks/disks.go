package checks

import (
	"cmp"
	"context"
	"path"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// diskSpace asks MariaDB's disks plugin where there is no host to ask.
func (c *Site) diskSpace() source.Source {
	return bySQL(c, &source.Of[[]model.ResourceLimit]{
		ID: "disk-space", What: "disk space", Every: often,
		Applies: func(j source.Job) bool { return j.Node.Up() && !c.Hosts.Known() },
		Put:     func(j source.Job, known []model.ResourceLimit) { j.Node.Found.Disks = known },
	}, readDisks)
}

func readDisks(ctx context.Context, session *db.Session, j source.Job) (all []model.ResourceLimit, err error) {
	if session.Server.Flavour != model.FlavourMariaDB {
		return nil, source.ErrNoHost
	}
	if has, err := hasPlugin(ctx, session, "DISKS"); !has {
		return nil, cmp.Or(err, source.NoHost("no host access, and no disks plugin"))
	}
	const sql, kib = "SELECT Path, Used, Available FROM information_schema.DISKS", 1024
	mounts := map[string]model.ResourceLimit{}
	err = session.Each(ctx, sql, 3, func(r db.Row) {
		used, free := r.Num(1).V*kib, r.Num(2).V*kib
		mounts[r.Text(0, 256)] = model.ResourceLimit{Of: model.Room, Used: used, Most: used + free}
	})
	if err != nil || len(mounts) == 0 { // without the privilege, the server lists none
		return nil, cmp.Or(err, source.Lacks("FILE"))
	}
	named := map[string]bool{}
	for _, dir := range directories(j.Node) {
		mount := dir.Path
		for mounts[mount].Most == 0 && mount != "/" {
			mount = path.Dir(mount)
		}
		if l := mounts[mount]; l.Most > 0 && !named[mount] {
			l.In, named[mount] = dir, true
			all = append(all, l)
		}
	}
	if all == nil {
		return nil, source.Denied("the disks plugin does not list the server's directories", "")
	}
	model.Follow(all, j.Node.Found.Disks, j.At)
	return all, nil
}
