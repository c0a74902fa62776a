// Package checks has the sources that look for faults which have not hurt yet, and for the causes of symptoms.
package checks

import (
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// Site is how the checks reach one cluster.
type Site struct {
	Hosts     inventory.Hosts
	Driver    func(address string) (*mysql.Config, error)
	StateDir  string
	Balancers []balancer.Client
	// Aftermath has the sources that look for what galeratop's own actions have left behind.
	Aftermath []source.Source
	// TraceLeft reports whether a trace of errors that this machine began on a node was never ended.
	TraceLeft func(s *model.Snapshot, n *model.Node) bool
	// RetireLeft does so for the retirement of a node.
	RetireLeft func(s *model.Snapshot, n *model.Node) bool

	sessions logins[*db.Session]
	readers  logins[*resources.Reader]
}

// Sources is the table. A verdict names the first that is missing, so the most important come first.
func (c *Site) Sources() []source.Source {
	return slices.Concat([]source.Source{
		c.diskSpace(),
		c.hostLimits(),
		c.ids(),
		c.nextStart(),
		c.errorLog(),
		c.serverLimits(),
		c.accountLimits(),
		c.fileOwners(),
		c.timeZone(),
		c.keptCopies(),
		c.stoppedFiles(),
		c.retireLeft(),
	}, c.Aftermath, []source.Source{
		c.reachedLimits(),
		c.failedStart(),
		c.port(),
		c.sqlErrors(),
		c.traceLeft(),
		c.origins(),
		c.procedures(),
		c.storedRows(),
	}, c.Work())
}

const (
	often, seldom = time.Minute, 10 * time.Minute
	timeout       = 10 * time.Second
	// hostTimeout allows for a dozen commands that each need a slow login.
	hostTimeout = 40 * time.Second
)

// errorLog stands for the collector's own source where that is missing.
func (c *Site) errorLog() source.Source {
	return &source.Of[struct{}]{
		ID: "error-log", What: "the error log",
		Applies: func(source.Job) bool { return !c.Hosts.Known() },
		State:   func(source.Job) error { return source.ErrNoHost },
	}
}
