package host

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

func TestALibraryThatDoesNotTellItsVersionIsUnknown(t *testing.T) {
	const answer = `"grep -aoE -e "*" /usr/lib/galera/libgalera_smm.so")`
	for instead, says := range map[string]string{
		"true":                                  "does not contain its version",
		`printf '4.23(r1)\n4.22(r2)\n'`:         "does not contain its version",
		`echo 'grep: No such file' >&2; exit 2`: "No such file",
	} {
		s, err := Inspect(t.Context(), fakeHost(t, strings.Replace(crashedHost, answer, answer+" "+instead+";;\n"+answer, 1)), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || !strings.Contains(s.Library.Unknown, says) {
			t.Errorf("%s: %q %v", instead, s.Library.Unknown, err)
		}
	}
	// A transport that cannot pass the grep pattern remains usable for other commands.
	r := Reader{
		ctx: t.Context(), transport: transport.Transport{Prefix: []string{"/opt/wrapper"}},
		facts: Facts{Provider: "/usr/lib/galera/libgalera_smm.so"},
	}
	if l := r.library(known(Options{})); !strings.Contains(l.Unknown, "is not safe") || r.fatalErr() != nil {
		t.Errorf("%q %v", l.Unknown, r.fatalErr())
	}
}
