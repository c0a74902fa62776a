package kill

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

func TestARefusedKillNamesTheGrantOrTheProtection(t *testing.T) {
	for name, c := range map[string]struct {
		server model.Server
		text   string
		want   string
	}{
		"MariaDB": {
			model.Server{Flavour: model.FlavourMariaDB, Release: 101100},
			"You are not owner of thread 7", "GRANT CONNECTION ADMIN ON",
		},
		"an old MariaDB": {
			model.Server{Flavour: model.FlavourMariaDB, Release: 100400}, "You are not owner of query 7", "GRANT SUPER ON",
		},
		"PXC 8": {
			model.Server{Flavour: model.FlavourPXC, Release: 80042},
			"You are not owner of thread 7", "GRANT CONNECTION_ADMIN ON",
		},
		"PXC 5.7": {
			model.Server{Flavour: model.FlavourPXC, Release: 50744}, "You are not owner of thread 7", "GRANT SUPER ON",
		},
		"a protected one": {
			model.Server{Flavour: model.FlavourMariaDB, Release: 101100},
			"This is a high priority thread/query and cannot be killed",
			"the server protects this thread: This is a high priority",
		},
	} {
		if got := explainDenied(&c.server, nil, errKillDenied, c.text); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestARefusedKillIsNotBlamedOnAPrivilegeThatTheAccountHas(t *testing.T) {
	for release, has := range map[model.Release]db.Privileges{
		50744: {"SUPER": true}, 80022: {"CONNECTION_ADMIN": true}, 80407: {"CONNECTION_ADMIN": true, "SYSTEM_USER": true},
	} {
		server := &model.Server{Flavour: model.FlavourPXC, Release: release}
		got := explainDenied(server, has, errKillDenied, "You are not owner of thread 7")
		if strings.Contains(got, "GRANT") || strings.Contains(got, "SYSTEM_USER") != (release == 80022) {
			t.Errorf("%s: %s", release, got)
		}
	}
}
