package operations

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

func TestTheGcacheIsRemovedFromItsConfiguredPath(t *testing.T) {
	const provider = "--wsrep_provider_options="
	for _, c := range []struct{ files, reported, want string }{
		{"", "", "/srv/db/galera.cache"},
		{"", "base_dir = /var/lib/mysql/; gcache.dir = /var/lib/mysql/; gcache.name = galera.cache", "/srv/db/galera.cache"},
		{"", "gcache.name = /var/lib/mysql//galera.cache", "/srv/db/galera.cache"},
		{"--wsrep_data_home_dir=/var/lib/mysql/", "", "/srv/db/galera.cache"},
		{provider + "gcache.size = 1G; gcache.name = old.cache", "", "/srv/db/old.cache"},
		{provider + "gcache.dir=/ssd/galera; gcache.size=4G", "", "/ssd/galera/galera.cache"},
		{provider + "gcache.dir=./cache", "", "/srv/db/cache/galera.cache"},
		{provider + "gcache.name=/ssd/galera/writes", "", "/ssd/galera/writes"},
		{provider + "gcache.name=old\n" + provider + "pc.weight=1", "", "/srv/db/galera.cache"},
		{provider + "gcache.name=../../etc/passwd", "", ""},
		{provider + "gcache.dir=/ssd/link/../galera", "", ""},
		{provider + "gcache.dir=/etc", "", ""},
		{provider + "gcache.name=/ssd/x y/z", "", ""},
		{provider + "gcache.name=a\x1bb", "", ""},
		{provider + "gcache.name=" + strings.Repeat("x", transport.LineLimit+1), "", ""},
		{provider + "base_dir=/ssd/galera", "", ""},
		{"--wsrep_data_home_dir=/ssd/galera", "", ""},
		{"", "base_dir = /ssd/galera", ""},
		{"", "gcache.dir = /ssd/galera; gcache.name = galera.cache", ""},
	} {
		var s host.State
		s.DataDir.Value.Path, s.Data.Value.Dir = "/var/lib/mysql", "/srv/db"
		s.Options.Value.Values = host.ParseOptions(c.files)
		if c.want != "" {
			c.want = "rm -f -- /srv/db/gvwstate.dat " + c.want
		}
		if got := RemoveViewAndCache(&s.Data.Value, s.CachePath(c.reported)); got.Line() != c.want {
			t.Errorf("%+v: %s", c, got.Line())
		}
		s.Options = host.Part[host.Options]{Unknown: "denied"}
		if got := s.CachePath(c.reported); got.Known() {
			t.Errorf("%+v: guessed %s without the option files", c, got.Value)
		}
	}
}

func TestOnlyAGcacheIsRemovedAsOne(t *testing.T) {
	d := newDisk(t)
	d.write("writes", "Version: 2\nGID: 00000000-0000-0000-0000-000000000000\nsynced: 0\n")
	data := host.Data{Dir: d.dir}
	for name, kept := range map[string]bool{"writes": false, "missing": false, "ibdata1": true, "mysql": true} {
		file := d.dir + "/" + name
		if err := d.apply(RemoveViewAndCache(&data, host.Part[string]{Value: file})); (err != nil) != kept ||
			hosttest.Exists(file) != kept {
			t.Errorf("%s: exists %t, %v", name, hosttest.Exists(file), err)
		}
	}
}
