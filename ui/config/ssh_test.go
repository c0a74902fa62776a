package config

import (
	"strings"
	"testing"
)

func TestSSHTakesItsUserAndPortFromTheHost(t *testing.T) {
	w := newTestEnv(t)
	target := w.resolve(Flags{SSH: true, Args: []string{"admin@db1:2222,db2"}})
	seeds(t, target, "db1:3306", "db2:3306")
	equal(t, "options", strings.Join(target.SSH, " "), "-l admin -p 2222")
	equal(t, "the account is the host's", target.User, "")
	for _, hosts := range [][]string{nil, {"-oProxyCommand=x"}, {"a@db1", "b@db2"}, {"me:secret@db1"}, {"db1;id"}} {
		if _, err := Resolve(t.Context(), Flags{SSH: true, Args: hosts}, w.Env); err == nil ||
			strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v", hosts, err)
		}
	}
	w.config("[clusters.shop]\nseeds = [\"db1\"]\nssh = true\nuser = \"mon\"\n")
	target = w.resolve(Flags{})
	equal(t, "the key", target.SSH != nil, true)
	equal(t, "a named account", target.User, "mon")
}

func TestAddressesOfAClusterGetItsHostAccessButNotItsAccount(t *testing.T) {
	w := newTestEnv(t)
	w.config(`[clusters.shop]
seeds = ["db1", "db2"]
password = "secret"
read_only = true
privacy = true
production = true
host_command = ["ssh", "{host}"]`)
	target := w.resolve(Flags{Args: []string{"db2:3306,db1"}})
	equal(t, "host access and its limits", target.HostCommand != nil && target.ReadOnly && target.Production, true)
	equal(t, "privacy", target.Privacy, true)
	equal(t, "name and password", target.Cluster+password(t, target), "")
	for _, other := range []string{"db1,db9", "db1:3307"} {
		equal(t, other, w.resolve(Flags{Args: []string{other}}).HostCommand == nil, true)
	}
}
