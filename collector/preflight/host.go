package preflight

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Host is the host of the node that is to be started.
type Host struct {
	Transport transport.Transport
	Name      string
	Facts     host.Facts
	Release   model.Release // of the installed server
	// Remote means that this machine may resolve names and reach the members differently.
	Remote bool
}

// Read returns the facts that need no other member's server. Around is never nil.
func (h Host) Read(ctx context.Context, state *host.State) *Facts {
	h.Remote = !h.Transport.Local() || h.Transport.Through != nil
	if state.Unit.Known() {
		h.Facts = h.Facts.WithUnit(&state.Unit.Value)
	}
	f := &Facts{State: state, Options: host.ReadEffective(ctx, h.Transport, h.Name, h.Facts)}
	if !f.Options.Known() {
		f.NotResolved, f.Options = f.Options.Unknown, h.writtenOptions(ctx)
	}
	h.ReadAround(ctx, f)
	if h.Remote || !f.Options.Known() {
		return f
	}
	values := f.Options.Value.Values
	f.Peers = Listed(ctx, MemberOf(values, nil), values)
	ProbeAll(ctx, DialLocal, f.Peers)
	f.Around.Greetings = Greet(ctx, f.Peers)
	if f.NotResolved == "" && len(f.Options.Value.Faults) == 0 {
		f.Trial = trial.Run(ctx, values, state)
	}
	return f
}

// writtenOptions stands in for the server where it may not be asked, as under sudo rules that do not name it.
func (h *Host) writtenOptions(ctx context.Context) host.Part[host.Effective] {
	files := host.ReadFileOptions(ctx, h.Transport, h.Name, h.Facts)
	values := map[string]string{"wsrep_provider": ""}
	if h.Facts.Flavour == model.FlavourMariaDB {
		values["wsrep_on"] = "OFF"
	}
	maps.Copy(values, files.Value.Values)
	maps.Copy(values, host.ParseFileOptions(strings.Join(h.Facts.Arguments, "\n")))
	return host.Part[host.Effective]{
		Value: host.Effective{Values: values, Source: files.Value.Source}, Unknown: files.Unknown,
	}
}

// ReadAround adds to facts with State and Options what else a join needs from the host.
func (h *Host) ReadAround(ctx context.Context, f *Facts) {
	a := &Around{
		At: time.Now(), Remote: h.Remote,
		Build: galera.Build{Flavour: h.Facts.Flavour, Release: h.Release, Library: f.State.Library.Value},
	}
	f.Around = a
	var dirs []string
	if h.Transport.Local() {
		dirs = filepath.SplitList(os.Getenv("PATH"))
	}
	var all safe.Group
	all.Go(func() { a.Network = host.ReadNetwork(ctx, h.Transport, h.Name) })
	all.Go(func() { f.Provider = h.exists(ctx, f.Options.Value.Values["wsrep_provider"]) })
	a.Transfer = host.ReadTransfer(ctx, h.Transport, h.Name, h.Facts, dirs...)
	if certificate, authorities := f.CertificateFiles(); certificate != "" {
		all.Go(func() { a.Certificates = host.ReadCertificates(ctx, h.Transport, h.Name, h.Facts, certificate) })
		all.Go(func() { a.Authorities = host.ReadCertificates(ctx, h.Transport, h.Name, h.Facts, authorities) })
	}
	if !a.Remote {
		a.Resolved = resolve(ctx, f.HostNames())
	}
	all.Wait()
}

func (h *Host) exists(ctx context.Context, library string) host.Part[bool] {
	if library == "" || library == "none" {
		return host.Part[bool]{Unknown: "no provider is set"}
	}
	return host.Exists(ctx, h.Transport, h.Name, library)
}
