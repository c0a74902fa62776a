package galera

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Library is a version of the Galera library. {4, 23} is reported as 4.23 and packaged as 26.4.23. The zero value means
// unknown.
type Library struct {
	Major int `json:"major"`
	Minor int `json:"minor"`
}

// ParseLibrary parses a reported version, "4.23(r9d3a2e1)", or a package version, "26.4.23-1.el9". It returns the zero
// value on failure.
func ParseLibrary(text string) Library {
	text = strings.TrimSpace(text)
	if end := strings.IndexFunc(text, func(r rune) bool { return r != '.' && (r < '0' || r > '9') }); end >= 0 {
		text = text[:end]
	}
	parts := strings.Split(text, ".")
	if len(parts) > 2 && (parts[0] == "25" || parts[0] == "26") {
		parts = parts[1:] // packages prefix the wsrep API version
	}
	if len(parts) < 2 {
		return Library{}
	}
	major, err := strconv.Atoi(parts[0])
	minor, err2 := strconv.Atoi(parts[1])
	if err != nil || err2 != nil {
		return Library{}
	}
	return Library{major, minor}
}

// String returns the version in package form.
func (l Library) String() string {
	switch l.Major {
	case 0:
		return "?"
	case 3, 4:
		return fmt.Sprintf("%d.%d.%d", l.Major+22, l.Major, l.Minor)
	}
	return fmt.Sprintf("%d.%d", l.Major, l.Minor)
}

// Compare orders versions, the older first.
func (l Library) Compare(o Library) int {
	return cmp.Or(cmp.Compare(l.Major, o.Major), cmp.Compare(l.Minor, o.Minor))
}

// Build holds the versions that determine which group protocols a node supports. Unknown fields are zero.
type Build struct {
	Flavour model.Flavour
	Release model.Release // of the server
	Library Library
}

// BuildOf returns the build that a node last reported.
func BuildOf(n *model.Node) Build {
	if n.Sample == nil {
		return Build{}
	}
	return Build{n.Sample.Server.Flavour, n.Sample.Server.Release, ParseLibrary(n.Status().ProviderVersion)}
}

// String names the version that determines the protocols: the library's, or the server's for PXC, which bundles its own
// fork.
func (b Build) String() string {
	if b.Flavour == model.FlavourPXC && b.Release != 0 {
		return "PXC " + b.Release.String()
	}
	return "Galera " + b.Library.String()
}

func (b Build) identified() bool {
	return b.Flavour == model.FlavourPXC && b.Release != 0 || b.Flavour != "" && b.Library != (Library{})
}

// protocolLevel ranks builds by the protocols they support.
type protocolLevel struct {
	level int
	open  bool // level is only a lower bound
}

// protocols returns known false for builds that versions.go does not cover.
func (b Build) protocols() (s protocolLevel, known bool) {
	if b.Flavour == model.FlavourPXC {
		five, known := pxcProtocol5[b.Release/100]
		if b.Release < five {
			return protocolLevel{}, known
		}
		return protocolLevel{1, true}, known
	}
	for i := range protocolBumps {
		if b.Library.Compare(protocolBumps[i]) >= 0 {
			s.level++
		}
	}
	_, listed := groupProtocols[b.Library]
	s.open = !listed && b.Library.Compare(oldestRun) > 0
	return s, s.level > 0
}

// lacksGroupProtocol reports whether b is known not to speak the GCS protocol that a member says its group uses.
func (b Build) lacksGroupProtocol(member *model.Node) bool {
	own, listed := groupProtocols[b.Library]
	used := member.Status().GroupProtocol
	return listed && b.Flavour != model.FlavourPXC && used.Known && used.V > own
}

// serverProtocol returns the highest protocol of the server itself, which Galera calls the application's; 0 if unknown.
func (b Build) serverProtocol() int64 {
	const firstWithGalera4 = 100402
	switch {
	case b.Flavour != model.FlavourMariaDB || b.Release < firstWithGalera4:
		return 0
	case serverProtocol5.have(b.Release):
		return 5
	}
	return 4
}

// olderThan reports whether both use the same fork of the library, and b an older release of it.
func (b Build) olderThan(o Build) bool {
	return b.comparableTo(o) && b.Flavour != model.FlavourPXC && b.Library.Compare(o.Library) < 0
}

// comparableTo reports whether both builds use the same fork of the library.
func (b Build) comparableTo(o Build) bool {
	return (b.Flavour == model.FlavourPXC) == (o.Flavour == model.FlavourPXC) && b.Flavour != "" && o.Flavour != ""
}

// covers reports whether b is known to support every protocol that o does.
func (b Build) covers(o Build) bool {
	switch {
	case !b.comparableTo(o):
		return false
	case b.Flavour == model.FlavourPXC && b.Release/100 == o.Release/100 && b.Release >= o.Release && o.Release != 0:
		return true
	case b.Flavour != model.FlavourPXC && b.Library.Compare(o.Library) >= 0 && o.Library != (Library{}):
		return true
	}
	own, known := b.protocols()
	other, known2 := o.protocols()
	return known && known2 && !other.open && own.level >= other.level
}

// lacks reports whether b is known to lack a protocol that o supports.
func (b Build) lacks(o Build) bool {
	own, known := b.protocols()
	other, known2 := o.protocols()
	return known && known2 && b.comparableTo(o) && !own.open && own.level < other.level
}
