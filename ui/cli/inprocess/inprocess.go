// Package inprocess lets the tests on real servers run commands with their own hosts and audit log.
//
// Package cli fills it in when it is imported. It cannot export these functions itself, since its API is permanent.
package inprocess

import (
	"context"
	"io"
	"net"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/serve"
)

// Setup is what a run gets in place of the terminal and the network.
type Setup struct {
	In       io.Reader
	Out, Err io.Writer
	Dial     func(ctx context.Context, network, address string) (net.Conn, error) // nil for the network

	Env *config.Env // nil for that of the process
}

// Recover has the flags of recover.
type Recover struct{ Dry, JSON bool }

// Rolling has the flags of rolling.
type Rolling struct{ Drain, Settle time.Duration }

// Alter has the flags of ddl --run.
type Alter struct {
	Statement       string
	Undo            bool
	Drain, MaxStall time.Duration
}

// App is one run of the command line.
type App struct {
	Run             func(ctx context.Context, args []string) int
	Close           func()
	Target          func(context.Context, config.Flags) (*config.Target, error)
	ProcedureTarget func(context.Context, config.Flags) (*config.Target, *actions.Audit, error)
	Recover         func(context.Context, *config.Target, inventory.Hosts, Recover, *actions.Audit) error
	Roll            func(context.Context, *config.Target, inventory.Hosts, Rolling, *actions.Audit) error
	Alter           func(context.Context, *config.Target, Alter, *actions.Audit) error
	Serve           func(ctx context.Context, f config.Flags, listen string, o serve.Options) error
	Walkthrough     func(
		ctx context.Context, t *config.Target, h inventory.Hosts, audit *actions.Audit, settle bool, more model.Subject,
	) (*walkthrough.Walkthrough, func(), error)
}

// These stand for the functions of package cli.
var (
	New          func(Setup) *App
	HostsOf      func(*config.Target) inventory.Hosts
	CollectorOf  func(*config.Target, inventory.Hosts) *collector.Collector
	Start        func(context.Context, *collector.Collector, *config.Target, bool) (*model.Snapshot, func(), error)
	MemberPoller func(*config.Target) func(context.Context, []string) (*model.Snapshot, string)
	PerfData     func(*model.Snapshot) string
	CheckCode    func(*model.Snapshot) int
	ExitCode     func(error) (code int, has bool)
)
