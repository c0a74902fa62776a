// Package maxscale starts a real MaxScale on loopback for a test, from the configuration that its stand-in takes too.
package maxscale

import (
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
)

// Variable names the program in the environment.
const Variable = "GALERATOP_LAB_MAXSCALE"

// ownHost is where the requests that set it up come from.
const ownHost = "127.0.0.2"

// MaxScale is one running instance, with the accounts of the stand-in.
type MaxScale struct {
	Clients map[string]string // where they connect, by service
	Address string            // of the REST API

	tb testing.TB
}

// Start runs it until the test ends, and skips the test if there is no such program. hosts has the IP addresses of the host
// names in the configuration.
func Start(tb testing.TB, c standin.MaxScaleConfig, hosts map[string]string) *MaxScale {
	tb.Helper()
	program, dir, api := daemon.Program(tb, Variable), tb.TempDir(), daemon.FreeAddress(tb)
	m := &MaxScale{Clients: map[string]string{}, Address: "http://" + api, tb: tb}
	_, port, _ := net.SplitHostPort(api)
	own := standin.Object{
		"threads": 1, "admin_host": "127.0.0.1", "admin_port": port, "admin_secure_gui": false, "admin_gui": false, "syslog": false,
	}
	if c.WritersElsewhere {
		own["admin_readwrite_hosts"] = ownHost
	}
	file := daemon.Write(tb, dir, "maxscale.cnf", section("maxscale", own)+m.sections(c))
	argv := []string{program, "--nodaemon", "--log=stdout", "--config=" + file}
	for _, option := range []string{"datadir", "logdir", "cachedir", "piddir", "persistdir", "configdir", "module_configdir", "language"} {
		argv = append(argv, "--"+option+"="+tb.TempDir())
	}
	if os.Geteuid() == 0 {
		argv = append(argv, "--user=root")
	}
	const first = "mariadb" // the password with which it is installed
	ready := func() bool { return m.send(first, http.MethodGet, "/v1/servers", "") == http.StatusOK }
	daemon.Start(tb, "MaxScale", ready, daemon.Resolving(tb, hosts, argv...)...)
	const user = `{"data": {"id": %q, "type": "inet", "attributes": {"password": %q, "account": %[1]q}}}`
	m.send(first, http.MethodPost, "/v1/users/inet", fmt.Sprintf(user, standin.Basic, standin.Password))
	m.send(first, http.MethodPatch, "/v1/users/inet/admin", fmt.Sprintf(user, standin.Admin, standin.Password))
	return m
}

func (m *MaxScale) sections(c standin.MaxScaleConfig) string {
	var text strings.Builder
	watched := make([]string, 0, len(c.Servers))
	for _, s := range c.Servers {
		host, port, _ := net.SplitHostPort(s.Address)
		text.WriteString(section(s.Name, standin.Object{"type": "server", "address": host, "port": port}, s.Parameters))
		watched = append(watched, s.Name)
	}
	account := standin.Object{"user": "lab", "password": "lab"}
	monitor := standin.Object{"type": "monitor", "module": "galeramon", "servers": strings.Join(watched, ",")}
	text.WriteString(section("Galera-Monitor", monitor, account, c.Monitor))
	for _, s := range c.Services {
		service := standin.Object{"type": "service", "router": s.Router, "cluster": "Galera-Monitor"}
		if targets := slices.Concat(s.Servers, s.Services); len(targets) > 0 {
			delete(service, "cluster")
			service["targets"] = strings.Join(targets, ",")
		}
		m.Clients[s.Name] = daemon.FreeAddress(m.tb)
		host, port, _ := net.SplitHostPort(m.Clients[s.Name])
		text.WriteString(section(s.Name, service, account, s.Parameters))
		text.WriteString(section(s.Name+"-Listener", standin.Object{"type": "listener", "service": s.Name, "address": host, "port": port}))
	}
	return text.String()
}

func section(name string, parts ...standin.Object) string {
	all, lines := standin.Object{}, []string{"[" + name + "]"}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	for key, value := range all {
		if value != "" {
			lines = append(lines, fmt.Sprintf("%s=%v", key, value))
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// send returns the status of a request by the account admin; 0 if there is none.
func (m *MaxScale) send(password, method, path, body string) int {
	request, _ := http.NewRequestWithContext(m.tb.Context(), method, m.Address+path, strings.NewReader(body))
	request.SetBasicAuth(standin.Admin, password)
	from := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ownHost)}}
	response, err := (&http.Transport{DisableKeepAlives: true, DialContext: from.DialContext}).RoundTrip(request)
	if err != nil {
		return 0
	}
	_, _ = io.Copy(io.Discard, response.Body)
	_ = response.Body.Close()
	return response.StatusCode
}

// Settings returns how galeratop reaches it.
func (m *MaxScale) Settings(user string) *balancer.Settings {
	return &balancer.Settings{
		Name: "maxscale", Kind: model.BalancerMaxScale, Address: m.Address, User: user,
		Password: func() string { return standin.Password }, Dial: new(net.Dialer).DialContext,
	}
}
