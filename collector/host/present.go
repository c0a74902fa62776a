package host

import (
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// refutable are the causes that readPresent looks into.
var refutable = []transport.Cause{
	model.CauseSpace, model.CauseOwner, model.CausePort, model.CauseOptions, model.CauseGone,
}

// readPresent adds what may refute the cause that the logs give. A host without such a cause is not asked.
func (r *Reader) readPresent(h *errorlog.Host, dir Part[DataDir], disk Part[Disk]) {
	if !dir.Known() {
		return
	}
	now := &h.Present
	now.DataDir = dir.Value.Path
	if hasSpace := disk.Known() && !disk.Value.Full(); hasSpace && h.LoggedNoRoom() {
		now.Room = !r.lacksInodes(now.DataDir)
	}
	if !h.Gone || r.transport.InContainer() { // a stopped container has neither its ports nor its options
		return
	}
	switch o := h.OwnOutage(); o.Cause {
	case model.CauseOwner:
		now.OwnerCorrected = r.ownerCorrected(now.DataDir, o.At)
	case model.CausePort:
		now.PortsFree = r.portsFree(o.Line)
	case model.CauseOptions:
		options := r.nextOptions()
		now.OptionsAccepted = options.Known() && options.Value.Faults == nil
		now.ProviderOptions = options.Value.Values["wsrep_provider_options"]
	}
}

// lacksInodes reports whether a file system is full in the way that its free space does not show.
func (r *Reader) lacksInodes(dir string) bool {
	const fewest = 100 << 10 // ParseDF takes the counts for KiB
	text, _ := r.run("df", "-Pi", dir)
	inodes, _ := ParseDF(text) // some file systems do not count them
	return inodes.Size > 0 && inodes.Free < fewest
}

// packageFiles are in a data directory, may belong to root, and are never opened by the server.
var packageFiles = regexp.MustCompile(`^(debian-.*\.flag|.*_upgrade_info|lost\+found|galeratop\..*)$`)

func (r *Reader) ownerCorrected(dir string, failed time.Time) bool {
	foreign, err := r.run("find", dir+"/", "-not", "-user", r.facts.Account())
	matters := func(file string) bool { return !packageFiles.MatchString(path.Base(file)) }
	if err != nil || failed.IsZero() || slices.ContainsFunc(strings.Fields(foreign), matters) {
		return false
	}
	// chown and chmod set the time of a file's status, and leave that of its contents.
	since := "@" + strconv.FormatInt(failed.Unix()+1, 10)
	changed, err := r.run("find", dir+"/", "-newerct", since, "-not", "-newermt", since, "-print", "-quit")
	return err == nil && changed != ""
}

// portsFree takes every number in the line and in the server's addresses for a port, since few lines name theirs.
func (r *Reader) portsFree(line string) bool {
	options, network := r.nextOptions(), ReadNetwork(r.ctx, r.transport, r.host)
	if !options.Known() || !network.Known() {
		return false
	}
	values := options.Value.Values
	text := strings.Join([]string{
		"4567 4568", line, values["port"], values["wsrep_node_address"], values["wsrep_provider_options"],
	}, " ")
	ports := strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
	return !slices.ContainsFunc(network.Value.Listening, func(l netip.AddrPort) bool {
		return slices.Contains(ports, strconv.Itoa(int(l.Port())))
	})
}

// nextOptions returns the options of the next start, those of the unit included.
func (r *Reader) nextOptions() Part[Effective] {
	facts := r.facts
	if unit := r.unit(); unit.Known() {
		facts = facts.WithUnit(&unit.Value)
	}
	return ReadEffective(r.ctx, r.transport, r.host, facts)
}
