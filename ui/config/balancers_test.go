package config

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
)

const (
	balanced  = "[clusters.x]\nseeds = ['db1']\nhost_command = ['ssh', '{host}']\n"
	balancer1 = "[[clusters.x.balancers]]\n"
)

func TestBalancersAreTakenAsPeopleWriteThem(t *testing.T) {
	w := newTestEnv(t)
	for text, want := range map[string]string{
		"kind = 'HAProxy'\naddress = '/run/h.sock'":                           "haproxy /run/h.sock",
		"kind = 'haproxy'\naddress = '/run/h.sock'\nhost = 'lb1.shop'":        "lb1 /run/h.sock",
		"kind = 'haproxy'\naddress = '10.0.0.5:9999'":                         "10.0.0.5 10.0.0.5:9999",
		"kind = 'haproxy'\naddress = 'http://lb1:8404/haproxy?stats;csv#db'":  "lb1 http://lb1:8404/haproxy?stats",
		"kind = 'haproxy'\naddress = 'http://lb1:8404'\nname = 'left'":        "left http://lb1:8404/",
		"kind = 'proxysql'\naddress = 'lb1'\nuser = 'u'":                      "lb1 lb1:6032",
		"kind = 'maxscale'\naddress = '127.0.0.1'\nuser = 'u'":                "127.0.0.1 http://127.0.0.1:8989",
		"kind = 'maxscale'\naddress = 'lb1'\nuser = 'u'":                      "lb1 https://lb1:8989",
		"kind = 'maxscale'\naddress = 'https://[fd00::1]:89/v1/'\nuser = 'u'": "fd00::1 https://[fd00::1]:89",
	} {
		w.config(balanced + balancer1 + text)
		got := w.resolve(Flags{}).Balancers[0]
		equal(t, text, got.Name+" "+got.Address, want)
	}
	w.config(balanced + balancer1 + "kind = 'haproxy'\naddress = 'lb:1'\n" + balancer1 + "kind = 'haproxy'\naddress = 'lb:2'\n")
	if got := w.resolve(Flags{}).Balancers; got[0].Name == got[1].Name {
		t.Errorf("both are called %s", got[0].Name)
	}
}

func TestAMistakeInABalancerNamesItsTable(t *testing.T) {
	w := newTestEnv(t)
	const first, socket = balancer1 + "name = 'a'\nkind = 'haproxy'\naddress = '/a'\n", "kind = 'haproxy'\naddress = '/b'\n"
	for _, text := range []string{
		"", "kind = 'nginx'\naddress = '/b'", "kind = 'haproxy'", "kind = 'haproxy'\naddress = 'lb1'",
		"kind = 'haproxy'\naddress = '/a'", "kind = 'haproxy'\naddress = 'ftp://lb1'", "kind = 'proxysql'\naddress = 'lb1'",
		"kind = 'haproxy'\naddress = 'http://dba:hunter2@lb1/'", "kind = 'haproxy'\naddress = 'http://lb1/'\nssl_mode = 'REQUIRED'",
		"kind = 'haproxy'\naddress = '/b,fork'\nhost = 'lb1'",
		"kind = 'maxscale'\naddress = 'http://lb1'\nuser = 'u'\nhost = 'lb1'",
		"kind = 'maxscale'\naddress = '/b'\nuser = 'u'",
		socket + "name = 'a'", socket + "host = '-oProxyCommand=x'", socket + "user = 'u'", socket + "writes = ['p']\nreads = ['p']",
	} {
		w.config(balanced + first + balancer1 + text + "\n")
		w.refuses(Flags{}, ":8: clusters.x.balancers")
		if _, err := Resolve(t.Context(), Flags{}, w.Env); strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the password is quoted: %v", err)
		}
	}
	w.config(balanced + "balancers = ['lb1']\n")
	w.refuses(Flags{}, ":4:", "[[clusters.x.balancers]]")
}

func TestThePasswordOfABalancerIsKeptLikeTheServers(t *testing.T) {
	w := newTestEnv(t)
	w.Run = func(context.Context, []string) ([]byte, error) { return []byte("hunter2\n"), nil }
	const proxy = balanced + balancer1 + "kind = 'proxysql'\naddress = 'lb1'\nuser = 'u'\n"
	w.config(proxy + "password_command = 'pass show lb'\n")
	target := w.resolve(Flags{})
	equal(t, "password", target.Balancers[0].Password(), "hunter2")
	encoded, err := json.Marshal(target)
	if shown := fmt.Sprintf("%s %+v %#v", encoded, target, target.Balancers[0]); err != nil || strings.Contains(shown, "hunter2") {
		t.Errorf("%v: %s", err, shown)
	}
	if err := os.Chmod(w.config(proxy+"password = 'hunter2'\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if warnings := w.resolve(Flags{}).Warnings; len(warnings) != 1 {
		t.Errorf("a password that others can read gets the warnings %q", warnings)
	}
}
