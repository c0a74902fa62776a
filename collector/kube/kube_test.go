package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// fakeKubectl answers with the file that is named after a resource, and fails with the one that ends in .err. Watches and
// forwards stay until they are ended.
const fakeKubectl = `#!/bin/sh
cd "${0%/*}" && echo "$*" >>calls
case $* in
*current-context*) echo prod; exit;;
*watch=1*) exec sleep 60;;
*port-forward*) name=forward;;
*) for name; do :; done; name=${name%%\?*}; name=${name##*/};;
esac
[ ! -e "$name.err" ] || { cat "$name.err" >&2; exit 1; }
cat "$name" || exit 1
[ "$name" != forward ] || { [ ! -e forward.said ] || cat forward.said >&2; exec sleep 60; }
`

const (
	plainSet = `{"items": [{"metadata": {"name": "db"}, "spec": {"replicas": 2, "template": {"spec": {"containers": [
		{"name": "metrics", "image": "prom/mysqld-exporter"},
		{"name": "server", "image": "example.org/mariadb:11", "envFrom": [{"secretRef": {"name": "passwords"}}]}]}}}},
		{"metadata": {"name": "cache"}, "spec": {"template": {"spec": {"containers": [{"name": "redis", "image": "redis"}]}}}}]}`
	onePod = `{"items": [{"metadata": {"name": "db-0", "ownerReferences": [{"kind": "StatefulSet", "name": "db"}]},
		"status": {"containerStatuses": [{"name": "server", "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}]}`
)

// install puts the fake on PATH with the files of a plain StatefulSet and more, as name and text in turn.
func install(t *testing.T, more ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for file := range slices.Chunk(append([]string{"kubectl", fakeKubectl, "statefulsets", plainSet, "pods", onePod}, more...), 2) {
		if err := os.WriteFile(filepath.Join(dir, file[0]), []byte(file[1]), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":/usr/bin:/bin")
	return dir
}

func open(t *testing.T) *Cluster {
	t.Helper()
	c, err := Open(t.Context(), "", "shop", "db")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestAPlainStatefulSetHasItsPodsItsContainerAndItsAccount(t *testing.T) {
	install(t, "passwords", `{"data": {"MYSQL_ROOT_PASSWORD": "aHVudGVyMgo="}}`)
	c := open(t)
	pods := c.Pods().Members
	if len(pods) != 2 || pods[0].Address != "db-0:3306" || pods[0].Pod.Started.IsZero() || !pods[1].Pod.Gone {
		t.Errorf("the pods are %+v", pods)
	}
	if got := strings.Join(c.HostCommand(), " "); got != "kubectl --context=prod --namespace=shop exec {host} -c server --" {
		t.Errorf("commands run by %s", got)
	}
	if m := c.Manager("db-0"); m.Kind != model.ManagerContainer || m.Context != "prod" {
		t.Errorf("the manager is %+v", m)
	}
	account, err := c.Account(t.Context(), "")
	if err != nil || account.User != "root" || account.Password() != "hunter2" || strings.Contains(fmt.Sprintf("%+v", account), "hunter2") {
		t.Errorf("the account is %+v, %v", account, err)
	}
	if account, err := c.Account(t.Context(), "app"); account != nil || err != nil {
		t.Errorf("another user gets %+v, %v", account, err)
	}
}

func TestAWrongNameListsOnlyClustersOfDatabases(t *testing.T) {
	install(t)
	_, err := Open(t.Context(), "", "shop", "cache")
	if KindOf(err) != Misconfigured || !strings.HasSuffix(err.Error(), " db") {
		t.Error(err)
	}
}

func TestASecretThatCannotBeReadIsNotQuoted(t *testing.T) {
	install(t, "passwords", `{"data": {"MARIADB_ROOT_PASSWORD": 12345678}}`)
	if _, err := open(t).Account(t.Context(), ""); err == nil || strings.Contains(err.Error(), "12345678") {
		t.Error(err)
	}
}

func TestEachFailureOfKubectlIsOneLineOfItsKind(t *testing.T) {
	for said, want := range map[string]Kind{
		"Error in configuration: context was not found for specified context: x\n":                               Misconfigured,
		"E0101 noise\nUnable to connect to the server: getting credentials: exec: executable aws failed\n":       Login,
		"The connection to the server localhost:8080 was refused - did you specify the right host or port?\n":    Unreachable,
		`Error from server (Forbidden): pods is forbidden: User "u" cannot list resource "pods" in API group ""`: Forbidden,
		"error: \x1b[2Jsomething else\n": Failed,
	} {
		install(t, "statefulsets.err", said, "pods.err", said)
		if _, err := Open(t.Context(), "", "shop", "db"); KindOf(err) != want || strings.ContainsAny(err.Error(), "\n\x1b") {
			t.Errorf("%q: %s: %v", said, KindOf(err), err)
		}
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := Open(t.Context(), "", "shop", "db"); KindOf(err) != Misconfigured {
		t.Errorf("without kubectl: %v", err)
	}
}

func TestALoginPluginCannotPromptAndDoesNotOutliveItsTime(t *testing.T) {
	dir := install(t, "kubectl", "#!/bin/sh\n"+`cd "${0%/*}"; read -r _ || (: </dev/tty) || echo deaf >heard
sleep 60 & echo $! >plugin; wait`)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var plugin []byte
	go func() {
		defer cancel()
		for ; len(plugin) == 0 && ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			plugin, _ = os.ReadFile(dir + "/plugin")
		}
	}()
	if _, err := Open(ctx, "prod", "shop", "db"); KindOf(err) != Interrupted {
		t.Fatal(err)
	}
	if _, err := os.Stat(dir + "/heard"); err != nil {
		t.Error("it has an input or a terminal")
	}
	if state, err := os.ReadFile("/proc/" + strings.TrimSpace(string(plugin)) + "/cmdline"); err == nil && len(state) > 0 {
		t.Errorf("%q still runs", state)
	}
}

// forwardEnd listens as a forward does, and treats each connection with serve.
func forwardEnd(t *testing.T, serve func(net.Conn)) (printed string) {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serve(conn)
			_ = conn.Close()
		}
	}()
	return "Forwarding from " + l.Addr().String() + " -> 3306\n"
}

func forwardsStarted(dir string) int {
	calls, _ := os.ReadFile(dir + "/calls")
	return strings.Count(string(calls), "port-forward")
}

func TestConnectionsShareAForwardAndLoseNoByte(t *testing.T) {
	dir := install(t, "forward", forwardEnd(t, func(c net.Conn) { _, _ = io.WriteString(c, "greeting") }))
	c := open(t)
	for range 3 {
		conn, err := c.Dial(t.Context(), "tcp", "db-0:3306")
		if err != nil {
			t.Fatal(err)
		}
		if text, err := io.ReadAll(conn); string(text) != "greeting" {
			t.Errorf("%q, %v", text, err)
		}
		_ = conn.Close()
	}
	if _, err := c.Dial(t.Context(), "tcp", "db-1:3306"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a pod that is gone: %v", err)
	}
	if _, err := c.Dial(t.Context(), "tcp", "192.0.2.1:3306"); err == nil {
		t.Error("an announced address is dialled")
	}
	if n := forwardsStarted(dir); n != 1 {
		t.Errorf("%d forwards were started", n)
	}
}

func TestAClosedPortInThePodIsARefusalAndItsForwardIsReplaced(t *testing.T) {
	dir := install(t, "forward", forwardEnd(t, func(net.Conn) {}),
		"forward.said", "an error occurred forwarding 1 -> 3306: dial tcp4 127.0.0.1:3306: connect: connection refused\n")
	c := open(t)
	for attempts := 0; forwardsStarted(dir) < 2; attempts++ {
		if _, err := c.Dial(t.Context(), "tcp", "db-0:3306"); !errors.Is(err, syscall.ECONNREFUSED) || attempts > 20 {
			t.Fatalf("attempt %d: %v", attempts, err)
		}
		time.Sleep(firstPause)
	}
}

func TestAKubeletThatRefusesSaysNothingOfTheServer(t *testing.T) {
	install(t, "forward.err", "error: error dialing backend: dial tcp 192.0.2.1:10250: connect: connection refused\n")
	if _, err := open(t).Dial(t.Context(), "tcp", "db-0:3306"); err == nil || errors.Is(err, syscall.ECONNREFUSED) {
		t.Error(err)
	}
}

func TestOnlyAnEventOfTheContainersLifeBlamesAProbe(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 1, 1, 0, minute, 0, 0, time.UTC) }
	end := &model.PodEnd{Started: at(10), At: at(12)}
	for _, c := range []struct {
		event
		want model.Probe
	}{
		{event{Message: "Container db failed startup probe, will be restarted", FirstTimestamp: at(2), LastTimestamp: at(11)}, "startup"},
		{event{Message: "Container db failed liveness probe, will be restarted", LastTimestamp: at(9)}, ""},
		{event{Message: "Container agent failed liveness probe, will be restarted", LastTimestamp: at(11)}, ""},
		{event{Message: "Stopping container db", LastTimestamp: at(11)}, ""},
	} {
		if got := killer([]*event{&c.event}, "db", end); got != c.want {
			t.Errorf("%+v: %q", c.event, got)
		}
	}
}

func TestTheChartForcesOnlyThePodOfItsNumber(t *testing.T) {
	server := &container{Command: []string{"bash", "-ec", `[[ "$N" -eq "1" ]] && export MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes`}}
	for pod, want := range map[string]bool{"db-0": false, "db-1": true, "db-11": false} {
		if got := forcedByChart(pod, server); (got != "") != want {
			t.Errorf("%s: %q", pod, got)
		}
	}
	if forcedByChart("db-0", &container{Env: []variable{{Name: "MARIADB_GALERA_CLUSTER_BOOTSTRAP", Value: "yes"}}}) == "" {
		t.Error("the variable is overlooked")
	}
}

func TestQuantitiesAreBytes(t *testing.T) {
	for text, want := range map[string]int64{"512Mi": 512 << 20, "2G": 2e9, "1e9": 1e9, "1500m": 1, "": 0, "NaN": 0, "1iK": 0, "-1": 0} {
		if got := quantity(text); got.V != want || got.Known != (want != 0) {
			t.Errorf("%q: %+v", text, got)
		}
	}
}
