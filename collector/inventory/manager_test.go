package inventory

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

func TestAManagerIsKeptWhileItsHostIsGoneButNotItsSuspension(t *testing.T) {
	unreachable := func(context.Context, string, []string, io.Writer, io.Writer) (int, error) { return 255, nil }
	hosts := Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: unreachable}}
	n := &model.Node{Address: "db1:3306", Manager: &model.Manager{Kind: model.ManagerPacemaker, Resource: "galera", Suspended: true}}
	for _, m := range []*model.Manager{hosts.ManagerOf(t.Context(), n), hosts.Inspect(t.Context(), n, time.Now).Manager} {
		if !m.InCharge() || m.Resource != "galera" {
			t.Errorf("%+v", m)
		}
	}
}
