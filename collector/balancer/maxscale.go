package balancer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/model"
)

// maxScale is reached at its REST API.
type maxScale struct {
	*web
	setup atomic.Pointer[scaleSetup] // nil until it is read
}

// scaleSetup is what people configure. It is read again after scaleSetupAge, and when the list of servers changes.
type scaleSetup struct {
	read               time.Time
	servers            []string
	services, monitors []resource
	readOnly           string
}

const (
	scaleSetupAge = 30 * time.Second
	basicAccount  = "its account is of type basic: changes need one that was created with --type=admin"
)

// The collections, reduced to what is used: a whole service lists all the database's users.
const (
	serversPath = "/v1/servers?pretty=false&fields[servers]=state,state_details,statistics/connections," +
		"parameters/address,parameters/port,parameters/rank,parameters/priority"
	servicesPath = "/v1/services?pretty=false&fields[services]=router,parameters/router_options,parameters/master_accept_reads," +
		"parameters/master_reconnection,servers,monitors,services"
	monitorsPath = "/v1/monitors?pretty=false&fields[monitors]=module,state,parameters/disable_master_failback,parameters/use_priority," +
		"servers"
)

func (m *maxScale) Settings() *Settings { return m.settings }
func (m *maxScale) Close()              { m.close() }

// ClientOf finds nothing: MaxScale's sessions do not tell the ports of their connections to servers.
func (*maxScale) ClientOf(context.Context, string) (string, error) { return "", nil }

func (m *maxScale) Read(ctx context.Context) (Reading, error) {
	servers, err := m.list(ctx, serversPath)
	if err != nil {
		m.setup.Store(nil) // it may come back with another
		return Reading{}, err
	}
	setup := m.setup.Load()
	if setup == nil || time.Since(setup.read) > scaleSetupAge || !slices.Equal(setup.servers, idsOf(servers)) {
		setup = &scaleSetup{read: time.Now(), servers: idsOf(servers)}
		if err := m.readSetup(ctx, setup); err != nil {
			return Reading{}, err
		}
		m.setup.Store(setup)
	}
	return Reading{Backends: scaleBackends(m.settings, setup, servers), ReadOnly: setup.readOnly}, nil
}

func (m *maxScale) readSetup(ctx context.Context, s *scaleSetup) (err error) {
	if s.services, err = m.list(ctx, servicesPath); err != nil {
		return err
	}
	if s.monitors, err = m.list(ctx, monitorsPath); err != nil || m.settings.User == "" {
		return err
	}
	answer, err := m.request(ctx, http.MethodGet, "/v1/users/inet/"+url.PathEscape(m.settings.User), nil)
	if _, refused := errors.AsType[*Error](err); refused { // then only a try will tell, as for an account of PAM's
		return nil
	} else if err != nil {
		return err
	}
	var user struct{ Data resource }
	if json.Unmarshal(answer.body, &user) == nil && user.Data.Attributes.Account == "basic" {
		s.readOnly = basicAccount
	}
	return nil
}

func (m *maxScale) list(ctx context.Context, path string) ([]resource, error) {
	answer, err := m.request(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	if answer.status != http.StatusOK {
		return nil, scaleRefusal(answer)
	}
	return parseResources(answer.body)
}

// scaleRefusal quotes MaxScale's explanation of a status. Up to release 2.5, 403 means any bad request, not a lack of rights.
func scaleRefusal(answer *webAnswer) error {
	var said struct{ Errors []struct{ Detail string } }
	if json.Unmarshal(answer.body, &said) == nil && len(said.Errors) > 0 {
		return refusal("MaxScale says: " + said.Errors[0].Detail)
	}
	return refusal(fmt.Sprintf("it answers with status %d: the address must be that of MaxScale's REST API (port 8989)", answer.status))
}

// maxScalePaths returns what is PUT for a change. The states belong to a server, whichever services have it.
func maxScalePaths(change Change, backends []model.Backend) []string {
	var paths []string
	for _, b := range backends {
		// Drain is cleared first: the monitor may choose a drained server as Master, which then takes no writes.
		steps := []string{"clear?state=drain", "clear?state=maintenance"}
		switch {
		case change == Cut:
			steps = []string{"set?state=maintenance&force=yes"}
		case change == Drain && b.Master:
			steps = []string{"set?state=maintenance"}
		case change == Drain:
			steps = []string{"set?state=drain"}
		}
		for _, step := range steps {
			if path := "/v1/servers/" + url.PathEscape(b.Name) + "/" + step; !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

func maxScaleCommands(change Change, backends []model.Backend) []string {
	commands := maxScalePaths(change, backends)
	for i, path := range commands {
		commands[i] = http.MethodPut + " " + path
	}
	return commands
}

func (m *maxScale) Apply(ctx context.Context, change Change, backends []model.Backend) error {
	for _, path := range maxScalePaths(change, backends) {
		answer, err := m.request(ctx, http.MethodPut, path, nil)
		if own, isOwn := errors.AsType[*Error](err); isOwn && own.Kind == model.FailAccess {
			return m.whyDenied(ctx)
		}
		switch {
		case err != nil:
			return err
		case answer.status == http.StatusForbidden && strings.Contains(string(answer.body), "Administrative access"):
			return &Error{Kind: model.FailAccess, Text: basicAccount}
		case answer.status != http.StatusNoContent:
			return scaleRefusal(answer)
		}
	}
	return nil
}

// whyDenied explains status 401 for a change. That is the answer to a wrong password, to a host that may only read, and in
// older releases to a basic account.
func (m *maxScale) whyDenied(ctx context.Context) error {
	setup := &scaleSetup{}
	if err := m.readSetup(ctx, setup); err != nil {
		return err
	}
	const elsewhere = "it takes no changes from this host, though the login works: see admin_readwrite_hosts in maxscale.cnf"
	return &Error{Kind: model.FailAccess, Text: cmp.Or(setup.readOnly, elsewhere)}
}
