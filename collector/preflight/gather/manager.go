package gather

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// manager finds out who manages the server, and keeps its position from being recovered beside that.
func (o *Options) manager(ctx context.Context, f *preflight.Facts) {
	self := &model.Node{Name: f.Name}
	if f.Snapshot != nil {
		self = cmp.Or(f.Snapshot.Node(f.Self), self)
	}
	f.Manager = self.Manager
	if o.Hosts != nil && o.Hosts.Manager != nil {
		f.Manager = cmp.Or(f.Manager, o.Hosts.Manager(ctx, self))
	}
	if f.Manager == nil || f.Manager.Kind == model.ManagerPacemaker {
		// A host that cannot be searched leaves other parts unknown too.
		if found, _ := host.ReadPacemaker(ctx, o.Transport, o.Host); found != nil {
			f.Manager = found
		}
	}
	if o.Recover && playbook.OwnsFiles(f.Manager) {
		f.NotRecovered = "it is not recovered beside " + f.Manager.Kind.Name() + ", which may run a server on the data at any moment"
	}
}
