package operations

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// runtimeVerbs are the arguments of docker and podman, before the container's name. A shutdown gets as long as the packages'
// units give it. Kill is a stop too, because no restart policy undoes that.
var runtimeVerbs = map[Operation][]string{
	Start: {"start"}, Stop: {"stop", "-t", "900"}, Restart: {"restart", "-t", "900"}, Kill: {"stop", "-t", "0"},
	Status: {"container", "inspect", "--format={{.State.Status}}"},
}

// ContainerService returns the service of a node whose commands run through docker exec or podman exec, and else nil. It
// asks nothing.
func ContainerService(w transport.Transport, name string, own map[Operation][]string) *Service {
	e := w.Engine(name)
	if e == nil {
		return nil
	}
	return &Service{Init: NoInit, Custom: own, engine: e}
}

// runtimeSteps returns the default steps for a container, or nil.
func (s *Service) runtimeSteps(op Operation) []Step {
	if s.engine == nil {
		return nil
	}
	if op == Bootstrap { // see prepare
		steps, _ := s.Steps(Start)
		return steps
	}
	verbs := [][]string{runtimeVerbs[op]}
	switch {
	case verbs[0] == nil:
		return nil
	case s.paused && op != Start && op != Status: // podman stops no paused container
		verbs = slices.Insert(verbs, 0, []string{"unpause"})
	}
	var steps []Step
	for _, verb := range verbs {
		way, c, local := s.engine.Route(op.command(verb))
		steps = append(steps, Step{Command: c, Local: local, way: way})
	}
	return steps
}

// viewScript writes a saved view that makes the node Primary at its next start (pc.recovery). The server replaces it at once,
// so it bootstraps only that one time. If no server has done so after a minute, the script takes it back; it runs in a
// detached helper, and so does that without galeratop too.
const viewScript = `f=$1/gvwstate.dat; unused() { grep -qsx "view_id: 3 $2 1" "$f"; }
trap 'unused "$@" && rm -f "$f"' EXIT; trap exit TERM INT HUP
rm -f "$f"; set -C; umask 022
printf 'my_uuid: %s\n#vwbeg\nview_id: 3 %s 1\nbootstrap: 0\nmember: %s 0\n#vwend\n' "$2" "$2" "$2" >"$f" || exit
n=0; while [ $n -lt 60 ] && unused "$@"; do sleep 1; n=$((n + 1)); done`

func (r *target) writeView(dir string) error {
	c, err := (&Change{dir: dir}).checkStopped(r)
	if c == nil {
		return cmp.Or(err, r.refuse("no-container", "its container has been replaced"))
	}
	options := host.ReadFileOptions(r.ctx, r.transport, r.host, r.facts).Value.Values
	provider := model.ProviderOptions(options["wsrep_provider_options"])
	if on, set := model.ParseBool(provider["pc.recovery"]); set && !on {
		return r.refuse("no-pc-recovery",
			"pc.recovery is off, so its container cannot be bootstrapped: turn it on, or set bootstrap in config.toml")
	}
	var id [16]byte
	_, _ = rand.Read(id[:])
	member := fmt.Sprintf("%x-%x-%x-0000-%x", id[:4], id[4:6], id[6:8], id[10:]) // the fourth part counts restarts
	write := transport.Command{Argv: []string{"sh", "-c", viewScript, "sh", dir, member}, Timeout: changeTimeout}
	if err := r.transport.Engine(r.host).Detach(r.ctx, c, write); err != nil {
		return err
	}
	for end := time.Now().Add(transport.DefaultTimeout); time.Now().Before(end); r.Pause() {
		if _, err = r.read("grep", "-q", member, path.Join(dir, host.ViewFile)); transport.KindOf(err) != transport.Failed {
			break
		}
	}
	return err
}

// awaitServer waits until the server of a container that was just started listens, as systemctl start does.
func (s *Service) awaitServer(
	ctx context.Context, w transport.Transport, name string, op Operation, facts host.Facts,
) error {
	starts := op == Start || op == Restart || op == Bootstrap && len(s.Custom[Bootstrap]) == 0
	if s.engine == nil || !starts {
		return nil
	}
	port := model.ParseNum(host.ReadFileOptions(ctx, w.Visiting(), name, facts).Value.Values["port"]).Or(3306)
	const script = `until grep -qsE ":$1 0+:0000 0A" /proc/net/tcp /proc/net/tcp6; do sleep 1; done`
	wait := transport.Command{Argv: []string{"sh", "-c", script, "sh", fmt.Sprintf("%04X", port)}, Timeout: timeouts[op]}
	_, err := w.WithoutHelper().Run(ctx, name, wait)
	if err == nil || ctx.Err() != nil || transport.IsUnreachable(err) {
		return err
	}
	return &transport.Error{
		Host: name, Kind: transport.Failed, Command: "the server", Exit: 1, Begun: true,
		Text: "its container ended before it was ready",
	}
}
