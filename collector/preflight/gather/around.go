package gather

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// around gathers what a join needs from the node's host, the network and the members.
func (o *Options) around(ctx context.Context, f *preflight.Facts, own *preflight.Host) {
	if !f.Options.Known() {
		return
	}
	own.ReadAround(ctx, f)
	var all safe.Group
	if o.Dial == nil || o.Names != nil { // or else the peers are not reached from this host
		all.Go(func() { f.Around.Greetings = preflight.Greet(ctx, f.Peers) })
	}
	all.Go(func() { f.Around.Donors = o.donors(ctx, f) })
	all.Wait()
}

func (o *Options) donors(ctx context.Context, f *preflight.Facts) (out []preflight.Donor) {
	for _, n := range nodesOf(f.Snapshot) {
		if n.ID != f.Self && n.Synced() {
			out = append(out, preflight.Donor{Node: n})
		}
	}
	var all safe.Group
	for i := range out {
		all.Go(func() {
			o.readDonor(ctx, &out[i])
			o.askDonor(ctx, &out[i], f.Options.Value.Values["wsrep_sst_method"])
		})
	}
	all.Wait()
	return out
}

func (o *Options) readDonor(ctx context.Context, d *preflight.Donor) {
	if !o.Hosts.Known() || !o.Hosts.Transport.PerHost() {
		const why = "no host_command reaches its host"
		d.Transfer.Unknown, d.Disk.Unknown, d.Authorities.Unknown = why, why, why
		return
	}
	name, facts := o.Hosts.Of(d.Node)
	d.Transfer = host.ReadTransfer(ctx, o.Hosts.Transport, name, facts)
	d.Disk = host.ReadDisk(ctx, o.Hosts.Transport, name, facts)
	d.Authorities.Unknown = "it uses no TLS"
	if galera.UsesTLS(d.Node) {
		authorities, _ := d.Running("socket.ssl_ca")
		certificate, _ := d.Running("socket.ssl_cert")
		d.Authorities = host.ReadCertificates(ctx, o.Hosts.Transport, name, facts, cmp.Or(authorities, certificate))
	}
}

// askDonor adds what a snapshot does not hold.
func (o *Options) askDonor(ctx context.Context, d *preflight.Donor, method string) {
	d.Accounts.Unknown = "not queried over SQL"
	wantAccounts := method == "mariabackup" && d.Transfer.Known()
	if o.Driver == nil || !wantAccounts && d.Disk.Known() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*preflight.ProbeTimeout)
	defer cancel()
	s, err := db.Dial(ctx, o.Driver, d.Address, d.Sample.Server.SparePort)
	if err != nil {
		d.Accounts.Unknown = model.Printable(err.Error(), 200)
		return
	}
	defer s.Close()
	if wantAccounts {
		d.Accounts = host.Part[[]db.Account]{}
		if d.Accounts.Value, err = s.Accounts(ctx); err != nil {
			d.Accounts.Unknown = "mysql.user cannot be read: " + model.Printable(err.Error(), 200)
		}
	}
	if d.Disk.Known() {
		return
	}
	if disk := s.DataDisk(ctx); disk != nil {
		d.Disk = host.Part[host.Disk]{Value: host.Disk{Size: disk.Total, Free: disk.Available}}
	}
}
