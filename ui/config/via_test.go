package config

import "testing"

func TestViaComesFromAFlagOrTheClustersSection(t *testing.T) {
	w := newTestEnv(t)
	equal(t, "no host", w.resolve(Flags{Via: "db1"}).Seeds[0], "127.0.0.1:3306")
	equal(t, "a socket", w.resolve(Flags{Via: "db1", Socket: "/run/my.sock"}).Seeds[0], "/run/my.sock")
	w.config("[clusters.shop]\nseeds = [\"db1\"]\nvia = \"alice@jump:2222\"\n")
	equal(t, "the section", w.resolve(Flags{}).Via, "alice@jump:2222")
	equal(t, "the flag", w.resolve(Flags{Via: "[fd00::1]:22"}).Via, "[fd00::1]:22")
}

func TestViaRefusesWhatItCannotUse(t *testing.T) {
	w := newTestEnv(t)
	for _, via := range []string{"-oProxyCommand=x", "ssh jump", "a,b", "jump;id", "ssh://jump"} {
		w.refuses(Flags{Via: via}, "--via", "HOST")
	}
	w.refuses(Flags{Via: "jump", Kube: "shop/db"}, "--via", "kube")
	w.config("[clusters.shop]\nvia = \"jump\"\nhost_command = []\n")
	w.refuses(Flags{}, "config.toml:2", "{host}")
}
