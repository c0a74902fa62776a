package host

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// storedCIB is Pacemaker's configuration. It may hold passwords, so only the types of its resources are read.
const storedCIB = "/var/lib/pacemaker/cib/cib.xml"

// ReadPacemaker returns Pacemaker if it manages a server on the host, whether that runs or not, and else nil. Pacemaker's
// commands are run only where there are signs of it. The error says that the host could not even be searched for those.
func ReadPacemaker(ctx context.Context, w transport.Transport, name string) (*model.Manager, error) {
	r := Reader{ctx: ctx, transport: w, host: name}
	list, err := r.processList()
	runs := func(prefix string) bool {
		return slices.ContainsFunc(list, func(p process) bool { return strings.HasPrefix(p.name, prefix) })
	}
	if !runs("pacemaker") {
		// The agents' package makes this directory at each boot, also where Pacemaker is started by hand.
		if names, _ := r.run("ls", "-1", "/run"); !slices.Contains(strings.Fields(names), "resource-agents") {
			return nil, err
		}
	}
	status, err := r.pacemakerStatus()
	if err == nil {
		member, _ := r.run("crm_node", "--name")
		return status.Manager(model.Printable(strings.TrimSpace(member), lineLimit)), nil
	}
	unread := func(sign string) (*model.Manager, error) {
		return &model.Manager{Kind: model.ManagerPacemaker, Evidence: sign + ", and its state is unknown: " + err.Error()}, nil
	}
	configured := r.storedServerResource()
	// A remote node stores no configuration. Where there is neither that nor crm_mon, Pacemaker is some container's.
	isRemoteNode := !runs("pacemakerd") && transport.KindOf(err) != transport.Missing
	switch {
	case configured.Value:
		return unread(storedCIB + " has a resource for the server")
	case runs("pacemaker") && (!configured.Known() || isRemoteNode):
		return unread("Pacemaker runs on the host")
	}
	return nil, r.fatalErr()
}

func (r *Reader) pacemakerStatus() (PacemakerStatus, error) {
	text, err := r.run("crm_mon", "--one-shot", "--inactive", "--output-as=xml")
	if transport.KindOf(err) == transport.Failed { // before Pacemaker 2.0.3
		text, err = r.run("crm_mon", "--inactive", "--as-xml")
	}
	if err != nil {
		return PacemakerStatus{}, err
	}
	status, ok := parsePacemaker(text)
	if !ok {
		return status, errors.New("crm_mon printed no list of resources")
	}
	return status, nil
}

// storedServerResource reports whether Pacemaker's configuration on disk has a resource that starts a server.
func (r *Reader) storedServerResource() Part[bool] {
	_, err := r.run("grep", "-qE", "type=.("+pacemakerAgents+")[^-_a-z]", storedCIB)
	if e, ok := errors.AsType[*transport.Error](err); ok && e.Kind == transport.Failed &&
		(e.Exit == 1 || strings.Contains(e.Text, "No such file")) {
		return known(false)
	}
	if err != nil {
		return unknownErr[bool](err)
	}
	return known(true)
}

// ReadBootstraps returns why the next ordinary start would bootstrap a cluster, or "": by the option files, and by
// anything else that is passed to the server.
func ReadBootstraps(ctx context.Context, w transport.Transport, name string, facts Facts) (files, passed Part[string]) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	options := r.options()
	files = Part[string]{Value: options.Value.Bootstraps(), Unknown: options.Unknown}
	return files, r.bootstraps(known(Options{}), r.unit(), r.dataDir(options))
}
