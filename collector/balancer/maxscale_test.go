package balancer_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
)

func threeBehindMaxScale(services ...standin.Service) standin.MaxScaleConfig {
	if services == nil {
		services = []standin.Service{{Name: "Split", Router: "readwritesplit"}}
	}
	servers := []standin.MaxScaleServer{{Name: "db1", Address: db1}, {Name: "db2", Address: db2}, {Name: "db3", Address: db3}}
	return standin.MaxScaleConfig{Servers: servers, Services: services}
}

func startMaxScale(t *testing.T, config standin.MaxScaleConfig) (*standin.MaxScale, balancer.Client) {
	t.Helper()
	m := standin.StartMaxScale(t, config)
	return m, clientOf(t, m.Settings(standin.Admin))
}

func connRoute(name, options string) standin.Service {
	return standin.Service{
		Name: name, Router: "readconnroute", Parameters: standin.Object{"router_options": options}, Servers: []string{"db1", "db2"},
	}
}

func TestReadWriteSplitHasOneWriterThoughItsSessionsReachAllServers(t *testing.T) {
	m, c := startMaxScale(t, threeBehindMaxScale())
	for _, name := range []string{"db1", "db2", "db3"} {
		m.Connect(name, 4)
	}
	wantPools(t, c, "Split writes: db1 active 4, db2 standby backup, db3 standby backup",
		"Split (reads) reads: db1 standby backup, db2 active 4, db3 active 4")
	m.Set("db1", standin.Node{Donor: true})
	m.Set("db3", standin.Node{Error: "Access denied"})
	wantPools(t, c, "Split writes: db1 down, db2 active 4, db3 down", "Split (reads) reads: db1 down 4, db2 active backup, db3 down 4")
	donor, refused := backendsAt(t, c, db1)[0], backendsAt(t, c, db3)[0]
	if !strings.Contains(donor.Why, "Donor/Desynced") || !strings.Contains(refused.Why, "login") || donor.Check != model.CheckMonitor {
		t.Errorf("%+v\n%+v", donor, refused)
	}
}

func TestWhereReadConnRouteSendsClients(t *testing.T) {
	config := threeBehindMaxScale(connRoute("M", "master"), connRoute("S", "slave"), connRoute("Y", "synced"), connRoute("Any", ""),
		standin.Service{Name: "Log", Router: "binlogrouter"})
	config.Monitor, config.Old = standin.Object{"disable_master_failback": true}, true
	config.Servers[0].Parameters = standin.Object{"rank": "secondary", "port": "3306", "priority": "2"}
	m, c := startMaxScale(t, config)
	wantPools(t, c, "M writes: db1 active, db2 standby", "S reads: db1 standby backup, db2 active",
		"Y writes: db1 standby backup, db2 active", "Any writes: db1 standby backup, db2 active")
	m.Set("db1", standin.Node{Index: 2})
	m.Set("db2", standin.Node{NonPrimary: true})
	wantPools(t, c, "M writes: db1 active, db2 down", "S reads: db1 active backup, db2 down",
		"Y writes: db1 active backup, db2 down", "Any writes: db1 standby backup, db2 active")

	named := m.Settings(standin.Admin)
	named.Reads = []string{"Y"}
	wantPools(t, clientOf(t, named), "Y reads: db1 active backup, db2 down")
}

func TestMaxScalesMasterGoesIntoMaintenanceAndTheOthersAreDrained(t *testing.T) {
	config := threeBehindMaxScale(connRoute("All", "synced"))
	config.Services[0].Servers = nil
	config.Servers[1].Name = "a/b?state=master&#"
	m, c := startMaxScale(t, config)
	m.Connect("db1", 2)
	m.Connect(config.Servers[1].Name, 3)
	for _, step := range []struct {
		what          balancer.Change
		address, want string
	}{
		{balancer.Drain, db2, "db1 active 2, % draining 3"},
		{balancer.Cut, db2, "db1 active 2, % maintenance"},
		{balancer.Drain, db1, "db1 maintenance 2, % maintenance"},
		{balancer.Return, db2, "db1 maintenance 2, % active"},
		{balancer.Return, db1, "db1 active 2, % active"},
	} {
		planned := balancer.Commands(model.BalancerMaxScale, step.what, backendsAt(t, c, step.address))
		change(t, c, step.what, step.address)
		if sent := withoutReads(m.Requests()); !slices.Equal(sent, planned) {
			t.Errorf("sent %q, planned %q", sent, planned)
		}
		wantPools(t, c, "All writes: "+strings.ReplaceAll(step.want, "%", config.Servers[1].Name)+", db3 active")
	}
}

func TestADrainedServerThatBecomesMasterLeavesNoWriter(t *testing.T) {
	m, c := startMaxScale(t, threeBehindMaxScale(connRoute("M", "master")))
	change(t, c, balancer.Drain, db2)
	m.Set("db1", standin.Node{Index: 1})
	wantPools(t, c, "M writes: db1 standby backup, db2 draining")
	if b := backendsAt(t, c, db2)[0]; !b.Master || b.Why == "" {
		t.Errorf("%+v", b)
	}
}

func TestAnAsynchronousReplicaIsNoStandbyWriter(t *testing.T) {
	m, c := startMaxScale(t, threeBehindMaxScale())
	m.Set("db3", standin.Node{Replica: true})
	wantPools(t, c, "Split writes: db1 active, db2 standby backup", "Split (reads) reads: db1 standby backup, db2 active, db3 active")
}

func TestWhatMaxScaleRefuses(t *testing.T) {
	for _, old := range []bool{false, true} {
		config := threeBehindMaxScale()
		config.Old = old
		m, c := startMaxScale(t, config)
		stale := backendsAt(t, c, db2)
		m.Set("db1", standin.Node{Rejects: true})
		wantFailure(t, c.Apply(t.Context(), balancer.Drain, stale), model.FailOther, "is master")

		basic := clientOf(t, m.Settings(standin.Basic))
		if mustRead(t, basic).ReadOnly == "" || mustRead(t, c).ReadOnly != "" {
			t.Error("the accounts are not told apart")
		}
		wantFailure(t, basic.Apply(t.Context(), balancer.Cut, stale), model.FailAccess, "--type=admin")
		_, err := clientOf(t, m.Settings("nobody")).Read(t.Context())
		wantFailure(t, err, model.FailAccess, "password")
	}
}

func TestAPollOfMaxScaleIsOneRequest(t *testing.T) {
	m, c := startMaxScale(t, threeBehindMaxScale())
	mustRead(t, c)
	m.Requests()
	mustRead(t, c)
	if sent := m.Requests(); len(sent) != 1 {
		t.Errorf("%q", sent)
	}
}

// answering returns a client of a web server that has one answer to everything.
func answering(t *testing.T, status int, body string) balancer.Client {
	t.Helper()
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer func() { _ = far.Close() }()
			if _, err := http.ReadRequest(bufio.NewReader(far)); err == nil {
				_, _ = fmt.Fprintf(far, "HTTP/1.0 %d X\r\n\r\n%s", status, body)
			}
		}()
		return near, nil
	}
	return clientOf(t, &balancer.Settings{Kind: model.BalancerMaxScale, Address: "http://lb", Dial: dial})
}

func TestAWebServerThatIsNotMaxScale(t *testing.T) {
	for body, status := range map[string]int{
		"<html>": 200, "{}": 200, `{"data":{}}`: 200, "": 404, `{"data":[` + strings.Repeat("{},", 100_000) + "{}]}": 200,
	} {
		_, err := answering(t, status, body).Read(t.Context())
		wantFailure(t, err, model.FailOther, "8989")
	}
}

// FuzzMaxScale takes one answer for the servers, the services and the monitors.
func FuzzMaxScale(f *testing.F) {
	f.Add(`{"data":[{"id":"a\u001b","attributes":{"state":"Running","state_details":"\u202e",` +
		`"router":"readwritesplit","module":"galeramon",` +
		`"statistics":{"connections":1},"parameters":{"address":"h","port":1,"router_options":["x"],"priority":-1,"use_priority":true}},` +
		`"relationships":{"servers":{"data":[{"id":"a\u001b"}]},"monitors":{"data":[{"id":"m"}]}}}]}`)
	f.Fuzz(func(t *testing.T, body string) {
		reading, err := answering(t, http.StatusOK, body).Read(t.Context())
		if text := fmt.Sprint(reading.Backends, err); model.Printable(text, 0) != text {
			t.Errorf("%q", text)
		}
	})
}
