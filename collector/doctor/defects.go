package doctor

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// defects names the bugs of a server's release that galeratop's statements can still meet.
func defects(s *model.Server) (checks []Check) {
	fix := Fix{Advice: "upgrade; docs/trust.md lists the releases with the fix"}
	for _, d := range dialect.RemainingDefects(s) {
		text := "a release without " + d.Ticket + ": " + d.When
		checks = append(checks, Check{ID: "server-defect", Status: Optional, Text: text, Fix: fix})
	}
	return checks
}
