package pacemaker

import (
	"os"
	"strings"
	"testing"
)

// printed returns what crm_mon 2.1.5 printed for a simulated cluster.
func printed(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".xml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOnlyWhatPacemakerLeavesAloneIsSuspended(t *testing.T) {
	const (
		managed, unmanaged = `managed="true"`, `managed="false"`
		server             = `galera" role="Unpromoted" active="true" orphaned="false" blocked="false" `
		node               = `name="db1" id="1" online="true" standby="false" standby_onfail="false" maintenance=`
	)
	for name, c := range map[string]struct {
		changes   []string
		suspended bool
	}{
		"managed":                    {},
		"unmanaged":                  {[]string{managed, unmanaged}, true},
		"all but its containers":     {[]string{server + managed, server + unmanaged}, false},
		"a stop has failed":          {[]string{managed, unmanaged, `blocked="false"`, `blocked="true"`}, false},
		"a start is still under way": {[]string{managed, unmanaged + ` pending="Promoting"`}, false},
		"this node in maintenance":   {[]string{node + `"false"`, node + `"true"`}, true},
		"another in maintenance":     {[]string{node + `"false"`, strings.Replace(node, "db1", "db9", 1) + `"true"`}, false},
	} {
		status, ok := Parse(strings.NewReplacer(c.changes...).Replace(printed(t, "bundle")))
		m := status.Manager("db1")
		if !ok || m == nil || m.Resource != "galera-bundle" || m.Member != "db1" || m.Suspended != c.suspended {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestPacemakerThatMovesAnAddressManagesNoServer(t *testing.T) {
	if status, ok := Parse(printed(t, "address")); !ok || status.Manager("db1") != nil {
		t.Errorf("%v: %+v", ok, status)
	}
	status, _ := Parse(strings.Replace(printed(t, "address"), "ocf:heartbeat:mysql-proxy", "systemd:mariadb@shop", 1))
	if m := status.Manager("db1"); !m.InCharge() || m.Resource != "proxy" {
		t.Errorf("as a unit: %+v", m)
	}
}

func FuzzOnlyAWholeListOfResourcesIsBelieved(f *testing.F) {
	whole := printed(f, "bundle")
	f.Add(whole)
	cut, _, _ := strings.Cut(whole, "</bundle>")
	f.Add(cut)
	f.Fuzz(func(t *testing.T, text string) {
		status, ok := Parse(text)
		if (ok || status.Manager("db1") != nil) && !strings.Contains(text, "/resources") && !strings.Contains(text, "resources/") {
			t.Error("believed")
		}
	})
}
