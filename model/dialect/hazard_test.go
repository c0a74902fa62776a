package dialect

import (
	"os"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestADefectConcernsOnlyItsReleases(t *testing.T) {
	const status, locks = "SHOW GLOBAL STATUS LIKE 'Uptime'", "SELECT 1 FROM performance_schema.metadata_locks"
	pxc := func(r model.Release) model.Server { return model.Server{Flavour: model.FlavourPXC, Release: r} }
	for _, c := range []struct {
		server          model.Server
		sql             string
		plain, prepared string
	}{
		{pxc(50726), status, "", "PXC-2557"},
		{pxc(50727), status, "", ""},
		{pxc(50728), EngineStatus, "PS-6150", "PS-6150"},
		{pxc(80029), EngineStatus, "", ""},
		{pxc(80030), EngineStatus, "PS-8589", "PS-8589"},
		{pxc(50744), locks, "", ""},
		{model.Server{Flavour: model.FlavourPlain, Release: 80024}, locks, "PS-7665", "PS-7665"},
		{model.Server{Flavour: model.FlavourPlain, Release: 50720}, EngineStatus, "", ""},
		{model.Server{Comment: "Percona Server (GPL)", Release: 50720}, EngineStatus, "PS-6150", "PS-6150"},
		{model.Server{Flavour: model.FlavourMariaDB, Release: 100523}, status, "", ""},
	} {
		ticket := func(d *Defect) string {
			if d == nil {
				return ""
			}
			return d.Ticket
		}
		plain, prepared := ticket(DefectOf(&c.server, c.sql)), ticket(DefectOfPrepared(&c.server, c.sql))
		if plain != c.plain || prepared != c.prepared {
			t.Errorf("%s %d, %s: %q as text, %q prepared", c.server.Flavour, c.server.Release, c.sql, plain, prepared)
		}
	}
}

func TestTheManualListsEachDefect(t *testing.T) {
	manual, err := os.ReadFile("../../docs/trust.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range defects {
		if !strings.Contains(string(manual), "| "+d.Ticket+" |") {
			t.Errorf("trust.md lacks %s", d.Ticket)
		}
	}
	for _, r := range remaining {
		if !strings.Contains(string(manual), "| "+r.Ticket+" ") {
			t.Errorf("trust.md lacks %s", r.Ticket)
		}
	}
}
