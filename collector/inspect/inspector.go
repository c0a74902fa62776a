package inspect

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/model"
)

// inspectTimeout bounds one request, including connecting.
const inspectTimeout = 5 * time.Second

// Inspector examines single threads. Each request uses its own connection, and requests to one node run one at a time.
type Inspector struct {
	// ExplainDriver configures the data-only account that explains statement texts, which may run untrusted functions.
	// If it is nil, only running statements are explained.
	ExplainDriver func(address string) (*mysql.Config, error)
	Driver        func(address string) (*mysql.Config, error)
	mu            sync.Mutex
	Slots         map[string]chan struct{} // by address; holds one token while a request runs
	Long          map[string]LongText      // by address
	kept          []keptPlan
}

// LongText caches the last long statement read from a node, to avoid transferring it again.
type LongText struct {
	thread  uint64
	queryID model.Num
	start   string
	text    model.StatementText
	raw     string
}

// NewInspector returns an inspector; driver is the same as in the collector's options.
func NewInspector(driver func(address string) (*mysql.Config, error)) *Inspector {
	return &Inspector{Driver: driver, Slots: make(map[string]chan struct{}), Long: make(map[string]LongText)}
}

// Session waits for the node's slot, connects, checks that the expected server answered, and calls use.
func (i *Inspector) Session(ctx context.Context, address string, server *model.Server, use func(context.Context, *db.Session) error) error {
	cfg, err := i.Driver(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout+pool.Of(cfg).Delay())
	defer cancel()
	slot := i.slot(address)
	select {
	case slot <- struct{}{}:
		defer func() { <-slot }()
	case <-ctx.Done():
		return errors.New(address + ": the previous request timed out")
	}
	s, err := db.Open(ctx, cfg)
	if err != nil {
		return errors.New(db.Failure(address, err, time.Now()).Text)
	}
	defer s.Close()
	if server != nil && server.UUID != "" && s.Server.UUID != server.UUID {
		return errors.New(address + ": a different server now answers here; a load balancer?")
	}
	if err := use(ctx, s); err != nil {
		return errors.New(db.Failure(address, err, time.Now()).Text)
	}
	return nil
}

func (i *Inspector) slot(address string) chan struct{} {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.Slots[address] == nil {
		i.Slots[address] = make(chan struct{}, 1)
	}
	return i.Slots[address]
}

// Inspect reads the current state of p's thread. It returns a one-line error only if nothing could be read.
func (i *Inspector) Inspect(ctx context.Context, address string, server *model.Server, p model.Process) (*model.Inspection, error) {
	out := &model.Inspection{Thread: p.ID}
	begin := time.Now()
	err := i.Session(ctx, address, server, func(ctx context.Context, s *db.Session) error {
		if _, err := i.identify(ctx, s, address, &p, out); err != nil || out.Gone != "" {
			return err
		}
		for _, probe := range Probes {
			if err := probe.Run(ctx, s, out); err != nil {
				return err
			}
		}
		addNotes(out, &s.Server)
		return nil
	})
	if err != nil {
		return nil, err
	}
	out.At = time.Now()
	out.Took = out.At.Sub(begin)
	out.MarkOpenStatements()
	return out, nil
}

// addNotes explains parts that are empty or incomplete.
func addNotes(i *model.Inspection, server *model.Server) {
	if locked := i.Trx.RowsLocked; i.Trx.Open && locked.Or(0) > tooManyLocks {
		i.Locks.Note = fmt.Sprintf("not listed: reading %d row locks would load the server too much", locked.V)
	} else if i.Trx.Open && i.Locks.Error == "" && (server.Flavour == mariadbOnly || server.Release < 80000) {
		i.Locks.Note = ContendedOnlyNote
	}
	if i.Metadata.Error != "" && i.History.Grant != "" {
		i.Metadata.Error, i.Metadata.Grant = i.History.Error, i.History.Grant
	}
	if i.Metadata.Error == "" && len(i.Metadata.Rows) == 0 && i.Trx.Open {
		i.Metadata.Note = "none seen; locks taken while the instrument wait/lock/metadata/sql/mdl was off are not shown"
	}
	if i.History.Error == "" && len(i.History.Rows) == 0 {
		i.History.Note = "none recorded: nothing has run yet, or the consumer events_statements_history is off"
	}
}

// InspectorQueries returns the queries that an inspection would send to a server for an ID, for tests that compare
// servers.
func InspectorQueries(server *model.Server, about int64) []string {
	var out []string
	for _, forms := range append([][]db.Form{ThreadForms}, formsOf(Probes)...) {
		for i := range forms {
			if forms[i].Supports(server) {
				out = append(out, fmt.Sprintf(forms[i].SQL, about))
			}
		}
	}
	return out
}

func formsOf(probes []*db.Probe) (out [][]db.Form) {
	for _, p := range probes {
		out = append(out, p.Forms)
	}
	return out
}
