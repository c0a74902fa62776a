package cli

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// version is set by the linker, written as Go writes the version of a module: see packaging/version.
var version = ""

// pseudoVersion is the end of the version that Go gives to a commit without a tag: its time in UTC, and its hash.
var pseudoVersion = regexp.MustCompile(`[-.](\d{4})(\d\d)(\d\d)\d{6}-([0-9a-f]{12})$`)

// ownVersion returns what --version prints.
func ownVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && version == "" {
		return describeVersion(info.Main.Version)
	}
	return describeVersion(version)
}

// describeVersion turns the version of a module into its tag, or its commit and the date of that.
func describeVersion(module string) string {
	if module == "" || module == "(devel)" {
		return "unknown (built without the data of git)"
	}
	text, modified := strings.CutSuffix(module, "+dirty")
	if m := pseudoVersion.FindStringSubmatch(text); m != nil {
		text = m[4] + " (" + strings.Join(m[1:4], "-") + ")"
	}
	if modified {
		text += ", modified"
	}
	return text
}
