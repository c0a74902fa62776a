package galera

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestALibraryIsReadHoweverItSaysItsVersion(t *testing.T) {
	for text, want := range map[string]Library{
		"4.23(r9d3a2e1)": {4, 23}, "26.4.23(r9d3a2e1)": {4, 23}, "26.4.9-1.el8": {4, 9}, "3.37(r1)": {3, 37}, "25.3.37": {3, 37}, "5.0": {5, 0},
		"": {}, "none": {}, "4": {}, "4.": {}, "..": {}, "99999999999999999999.1": {},
	} {
		if got := ParseLibrary(text); got != want {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}
	if got := (Library{4, 23}).String() + " " + (Library{3, 37}).String() + " " + (Library{5, 1}).String(); got != "26.4.23 25.3.37 5.1" {
		t.Error(got)
	}
}

// aBuild returns a MariaDB build for a library version, or a PXC build for a server release.
func aBuild(version string) Build {
	if r := model.ParseRelease(version); r > 50000 && r < 100000 {
		return Build{Flavour: model.FlavourPXC, Release: r, Library: Library{4, 20}}
	}
	return Build{Flavour: model.FlavourMariaDB, Release: 101114, Library: ParseLibrary(version)}
}

func TestBuildsAreComparedAsFarAsSourcesTell(t *testing.T) {
	for _, c := range []struct {
		a, b          string
		covers, lacks bool
	}{
		{"26.4.23", "26.4.20", true, false},
		{"26.4.20", "26.4.23", false, true},
		{"26.4.19", "26.4.20", true, false}, // the same protocols
		{"26.4.18", "26.4.19", false, true},
		{"26.4.21", "26.4.23", true, false},
		{"26.4.23", "26.4.27", false, true},
		{"26.4.23", "26.4.25", false, false}, // that one was not run
		{"26.4.25", "26.4.27", false, false},
		{"26.4.27", "26.4.99", false, false},
		{"26.4.99", "26.4.100", false, false},
		{"26.4.20", "26.4.99", false, true}, // as much as 26.4.21 at least
		{"25.3.37", "26.4.5", false, true},
		{"", "26.4.5", false, false},
		{"26.4.5", "", false, false},
		{"8.0.36", "8.0.41", false, true},
		{"8.0.36", "8.0.35", true, false},
		{"8.0.36", "8.4.3", true, false}, // neither supports protocol 5
		{"8.4.3", "8.0.42", false, true},
		{"8.0.42", "8.4.4", false, false},
		{"5.7.44", "8.0.36", false, false},
		{"8.0.42", "26.4.20", false, false}, // different forks
	} {
		a, b := aBuild(c.a), aBuild(c.b)
		if a.covers(b) != c.covers || a.lacks(b) != c.lacks {
			t.Errorf("%s and %s: covers %t, lacks %t", a, b, a.covers(b), a.lacks(b))
		}
	}
}

// Whatever the versions are, nothing can cover and lack the same build, and a build
// covers itself where its version is known.
func TestNoBuildBothCoversAndLacksAnother(t *testing.T) {
	versions := []string{"25.3.20", "25.3.27", "26.4.2", "26.4.3", "26.4.16", "26.4.17", "26.4.18", "26.4.19", "26.4.21", "26.4.23", "26.4.24", "8.0.30", "8.0.41", "8.4.0", "8.4.4", "5.7.40"}
	for _, v := range versions {
		a := aBuild(v)
		if !a.covers(a) {
			t.Errorf("%s does not cover itself", a)
		}
		for _, w := range versions {
			if b := aBuild(w); a.covers(b) && a.lacks(b) || a.lacks(b) && b.lacks(a) {
				t.Errorf("%s against %s", a, b)
			}
		}
	}
}
