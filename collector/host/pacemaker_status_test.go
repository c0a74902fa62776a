package host

import (
	"os"
	"regexp"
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
		status, ok := parsePacemaker(strings.NewReplacer(c.changes...).Replace(printed(t, "bundle")))
		m := status.Manager("db1")
		if !ok || m == nil || m.Resource != "galera-bundle" || m.Member != "db1" || m.Suspended != c.suspended {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestPacemakerThatMovesAnAddressManagesNoServer(t *testing.T) {
	if status, ok := parsePacemaker(printed(t, "address")); !ok || status.Manager("db1") != nil {
		t.Errorf("%v: %+v", ok, status)
	}
	status, _ := parsePacemaker(strings.Replace(printed(t, "address"), "ocf:heartbeat:mysql-proxy", "systemd:mariadb@shop",
		1))
	if m := status.Manager("db1"); !m.InCharge() || m.Resource != "proxy" {
		t.Errorf("as a unit: %+v", m)
	}
}

func TestTheListIsReadHoweverItIsWritten(t *testing.T) {
	whole := printed(t, "bundle")
	const commented = `<resources><!-- <resource id="old" resource_agent="ocf:heartbeat:galera"/></resources> -->`
	for name, text := range map[string]string{
		"after a banner":     "Ask <ops@example.com> \x1b[1mfirst\n" + whole,
		"as of version 1.1":  `<?xml version="1.0"?>` + strings.ReplaceAll(whole, "pacemaker-result", "crm_mon"),
		"in single quotes":   strings.ReplaceAll(whole, `"`, `'`),
		"with broken lines":  strings.ReplaceAll(whole, `" `, "\"\r\n\t"),
		"with a comment":     strings.Replace(whole, "<resources>", commented, 1),
		"with raw bytes":     strings.Replace(whole, `user="root"`, "user=\"r&d \xe9\x01\"", 1),
		"damaged at its end": strings.Replace(whole, "</resources>", `</resources><failure exitreason="a < b`, 1),
	} {
		status, ok := parsePacemaker(text)
		if m := status.Manager("db1"); !ok || !m.InCharge() || m.Resource != "galera-bundle" {
			t.Errorf("%s: %v, %+v", name, ok, m)
		}
	}
}

func FuzzOnlyAWholeListOfResourcesIsBelieved(f *testing.F) {
	whole := printed(f, "bundle")
	f.Add(whole)
	cut, _, _ := strings.Cut(whole, "</bundle>")
	f.Add(cut)
	f.Add(cut + "</pacemaker-result>")
	ended := regexp.MustCompile(`(?s)</resources|<resources.*/>`)
	f.Fuzz(func(t *testing.T, text string) {
		status, ok := parsePacemaker(text)
		if (ok || status.Manager("db1") != nil) && !ended.MatchString(text) {
			t.Error("believed")
		}
	})
}
