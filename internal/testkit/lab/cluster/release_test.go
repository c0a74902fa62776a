package cluster

import (
	"os"
	"strings"
	"testing"
)

// TestRollingUpgrade takes a cluster from the installed version to the one of another release, beginning with a node
// that runs the newer one from the start.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel() // most of the time is spent waiting for servers
	newer := FindRelease(t, "trixie")
	c := Start(t, 3, WithRelease(newer, "db1"))
	versions := func() string {
		var all []string
		for _, n := range c.Nodes() {
			var v string
			must(t, n.DB().QueryRowContext(t.Context(), "SELECT @@version").Scan(&v))
			major, _, _ := strings.Cut(v, "-")
			all = append(all, major[:strings.LastIndex(major, ".")])
		}
		return strings.Join(all, " ")
	}
	old := strings.Fields(versions())[2]
	if got, want := versions(), "11.8 "+old+" "+old; got != want || old == "11.8" {
		t.Fatalf("the nodes run %s", got)
	}
	for _, n := range c.Nodes()[1:] {
		must(t, n.Stop(t.Context()))
		must(t, n.SetRelease(newer))
		out, err := n.Command(t.Context(), "mariadbd", "--version").Output()
		if must(t, err); !strings.Contains(string(out), "11.8") {
			t.Errorf("the host of %s has %s", n.Name, out)
		}
		must(t, n.Start(t.Context()))
		if n.Transfer() != "IST" {
			t.Errorf("%s got its state by %q", n.Name, n.Transfer())
		}
	}
	if got := versions(); got != "11.8 11.8 11.8" {
		t.Errorf("after the upgrade the nodes run %s", got)
	}
	mounts, err := os.ReadFile("/proc/self/mounts")
	must(t, err)
	// The containers of other tests mount an image whose path only begins like the release's.
	if strings.Contains(string(mounts), string(newer)+"/") || strings.Contains(string(mounts), string(newer)+" ") {
		t.Errorf("something is mounted outside the servers' own namespaces:\n%s", mounts)
	}
	for _, n := range c.Nodes() {
		n.Crash()
	}
	must(t, c.Bootstrap(t.Context()))
}
