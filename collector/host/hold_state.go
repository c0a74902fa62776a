package host

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// HoldName names a hold: a drop-in that makes every start of the unit fail, whoever asks for it. It is not a mask,
// which Puppet and Ansible undo, and not under /etc, where they purge what they do not know.
const HoldName = "galeratop-hold"

// HoldFile returns the path of a unit's hold.
func HoldFile(unit string) string {
	return "/usr/local/lib/systemd/system/" + strings.TrimSuffix(unit, ".service") + ".service.d/" + HoldName + ".conf"
}

// HoldUnits returns the units that may start a server. own is the configured one, or "". One with a name of its own is
// for one of several servers on the host.
func HoldUnits(flavour model.Flavour, own string) []string {
	own, usual := strings.TrimSuffix(own, ".service"), UnitNames[flavour]
	switch {
	case own != "" && !slices.Contains(usual, own):
		return []string{own}
	case usual == nil:
		return nil
	}
	return append(slices.Clone(usual), strings.TrimSuffix(BootstrapUnit, ".service"))
}

// Hold returns the files that hold the server, or "" if none was seen, and why they may not be enough.
func (r *Reader) Hold() (held, gap string) {
	all := HoldUnits(r.facts.Flavour, r.facts.Unit)
	if all == nil || r.transport.InContainer() || r.fatalErr() != nil {
		return "", ""
	}
	files := make([]string, len(all))
	for i, unit := range all {
		files[i] = HoldFile(unit)
	}
	list := transport.Command{Argv: append([]string{"ls"}, files...), OnlyReads: true, AnyUser: true}
	found, _ := r.transport.Run(r.ctx, r.host, list)
	files = slices.DeleteFunc(files, func(file string) bool {
		return found == nil || !slices.Contains(strings.Fields(string(found.Stdout)), file)
	})
	if len(files) == 0 {
		return "", ""
	}
	return strings.Join(files, " "), r.holdGap(all, files)
}

// ShowDropIns returns the command that asks systemd which drop-ins of some units it has loaded.
func ShowDropIns(units []string) transport.Command {
	show := []string{"systemctl", "show", "--no-pager", "--property=Id,LoadState,DropInPaths"}
	return transport.Reading(slices.Concat(show, units)...)
}

// holdGap asks systemd which of some units it would start in spite of these files. It returns "" for none.
func (r *Reader) holdGap(units, files []string) string {
	out, err := r.transport.WithoutSudo().Run(r.ctx, r.host, ShowDropIns(units))
	if err != nil { // without D-Bus, only root may ask
		out, err = r.transport.Run(r.ctx, r.host, ShowDropIns(units))
	}
	if err != nil {
		return "systemd cannot be asked about the hold: " + err.Error()
	}
	gap := "systemd has no unit for the server"
	for block := range strings.SplitSeq(string(out.Stdout), "\n\n") {
		is := properties(block)
		u, dropIns := parseUnit(is), strings.Fields(first(is["DropInPaths"]))
		shown := slices.ContainsFunc(files, func(file string) bool { return slices.Contains(dropIns, file) })
		switch {
		case u.Load == "loaded" && !shown:
			return "systemd does not show the hold on " + u.Name + ".service"
		case shown, u.Masked():
			gap = ""
		}
	}
	return gap
}

// Held reports whether nobody can start the server through systemd.
func (s *State) Held() bool { return s.Hold != "" && s.HoldGap == "" }

// isRefusedStart reports whether a line of the journal tells of a start that a hold has refused. No server has run.
func isRefusedStart(line string) bool {
	return strings.Contains(line, HoldName) || strings.Contains(line, "Starting requested but asserts failed")
}
