package errorlog

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Present is what a host shows now about the causes in its log. What was not read is zero, and refutes nothing.
type Present struct {
	DataDir string
	// Room means that the file system of the data directory has space and inodes to spare.
	Room bool
	// PortsFree means that nothing listens on a port of the server.
	PortsFree bool
	// OwnerCorrected means that the data belongs to the server's account, and that an owner or a mode there has changed
	// since the failure. Without a change the denial has another reason, such as SELinux.
	OwnerCorrected bool
	// OptionsAccepted means that the server's own check of its options passes. It does not load Galera.
	OptionsAccepted bool
	ProviderOptions string
}

const (
	hasRoom     = "its disk has room again"
	diskReading = "df of the data directory"
)

var (
	absolutePath     = regexp.MustCompile(`(?:^|['"(= ])(/[\w.-][^\s'"():,]*)`)
	unknownParameter = regexp.MustCompile(`(?:Unrecognized|Unknown) parameter '([^']+)'`)
	// checkedOptions are the errors that the server's check of its options would repeat.
	checkedOptions = []string{
		"unknown variable", "unknown option", "ambiguous option", "Error while setting value", "Unknown suffix",
		"requires an argument", "without preceding group", "Wrong group definition", "error in defaults handling",
	}
)

// refutation returns a clause that says why the cause of a line cannot hold any more, or "" if it can.
func (h *Host) refutation(c *Cause, l Line) string {
	switch now := &h.Present; {
	case c == nil:
	case c.ID == model.CauseSpace && now.Room && h.isAboutDataDir(c, l):
		return hasRoom
	case c.ID == model.CauseOwner && now.OwnerCorrected && h.isAboutDataDir(c, l):
		return "its files are its own again"
	case c.ID == model.CausePort && now.PortsFree && !strings.Contains(l.Text, "unix socket"):
		return "its ports are free again"
	case c.ID == model.CauseOptions && now.OptionsAccepted && now.hasCorrected(l.Text):
		return "its options are corrected"
	}
	return ""
}

func (p *Present) hasCorrected(line string) bool {
	if m := unknownParameter.FindStringSubmatch(line); m != nil {
		return !slices.Contains(strings.FieldsFunc(p.ProviderOptions, isOptionSeparator), m[1])
	}
	return containsAny(line, checkedOptions)
}

func isOptionSeparator(r rune) bool { return r == ';' || r == '=' || r == ' ' }

// isAboutDataDir is false if a line, or another of the same cause and time, names a quota or a file elsewhere. The data
// directory proves nothing about those.
func (h *Host) isAboutDataDir(c *Cause, l Line) bool {
	isElsewhere := func(text string) bool {
		paths := absolutePath.FindAllStringSubmatch(speaker.ReplaceAllString(text, ""), -1)
		isOutside := func(m []string) bool { return !strings.HasPrefix(m[1]+"/", h.Present.DataDir+"/") }
		return strings.Contains(text, "quota") || slices.ContainsFunc(paths, isOutside)
	}
	return !isElsewhere(l.Text) && !slices.ContainsFunc(h.events, func(e Event) bool {
		return e.Cause == c && e.At.Sub(l.At).Abs() <= lastWords && isElsewhere(e.Text)
	})
}

// LoggedNoRoom reports whether the logs tell of a full disk.
func (h *Host) LoggedNoRoom() bool {
	return slices.ContainsFunc(h.events, func(e Event) bool { return e.Cause != nil && e.Cause.ID == model.CauseSpace })
}

// OwnOutage is the outage as far as this host tells.
func (h *Host) OwnOutage() model.Outage { return h.Outage("", nil, time.Time{}, time.Time{}) }

func refute(o *model.Outage, proof string) {
	o.Refuted = o.Cause
	setCause(o, CauseByID(model.CauseGone))
	o.Meaning += ", since " + proof
}

// Reinstate undoes the refutation of a cause that has just struck again. Outage.Refuted stays, and then says that the
// host cannot judge this cause.
func Reinstate(o *model.Outage) {
	if o.Cause == model.CauseGone {
		setCause(o, CauseByID(o.Refuted))
	}
}

// RefuteFullDisk takes the cause from an outage that rests on an earlier reading of the disk.
func RefuteFullDisk(o *model.Outage) {
	if o.Cause == model.CauseSpace && o.File == diskReading {
		refute(o, hasRoom)
		o.Line = ""
	}
}
