package doctor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Status is the outcome of a check.
type Status string

// The outcomes. Only Missing and Unknown affect the exit code.
const (
	OK       Status = "ok"
	Optional Status = "optional" // absent, and watching does not need it
	Missing  Status = "missing"
	Unknown  Status = "unknown"
)

// Check is one thing that galeratop uses on a node. Its text is printable.
type Check struct {
	ID      string   `json:"id"`
	Status  Status   `json:"status"`
	Text    string   `json:"text"`
	Without []string `json:"without,omitempty"` // what the gap hides or prevents
	Fix     Fix      `json:"fix,omitzero"`

	purpose  purpose // the block that has Fix.SQL, if any
	notReady bool    // the server has refused the check with error 1047
}

// Fix closes a gap.
type Fix struct {
	First   string   `json:"first,omitempty"`   // what helps at once, where the rest takes a restart
	SQL     []string `json:"sql,omitempty"`     // for an administrator to run
	Options []string `json:"options,omitempty"` // for the server's option file
	Sudoers []string `json:"sudoers,omitempty"`
	Advice  string   `json:"advice,omitempty"`
}

// Node is the result for one server.
type Node struct {
	Name    string  `json:"name"`
	Address string  `json:"address"`
	Checks  []Check `json:"checks"`
}

// Count returns how many checks have a status.
func Count(nodes []Node, status Status) (count int) {
	for _, n := range nodes {
		for _, c := range n.Checks {
			if c.Status == status {
				count++
			}
		}
	}
	return count
}

// Doctor examines nodes.
type Doctor struct {
	Driver    func(address string) (*mysql.Config, error)
	Hosts     inventory.Hosts
	Verifying bool   // the TLS mode verifies the server's certificate
	OverSSH   bool   // the driver reaches the server's socket through ssh
	BackupDir string // on the hosts, or ""
	// BackupStamp is a file on the hosts, or "".
	BackupStamp string
}

// serverLimit bounds all statements on one server together.
const serverLimit = 20 * time.Second

// Examine checks the nodes of a snapshot. It logs in only where the collector has, so the password goes nowhere else.
func (d *Doctor) Examine(ctx context.Context, s *model.Snapshot) []Node {
	nodes := make([]Node, len(s.Nodes))
	var all safe.Group
	for i, n := range s.Nodes {
		all.Go(func() {
			checks := slices.Concat(d.server(ctx, s, n), d.host(ctx, n), d.manager(ctx, n))
			nodes[i] = Node{Name: model.Printable(n.Name, 256), Address: model.Printable(n.Address, 256), Checks: checks}
		})
	}
	all.Wait()
	return nodes
}

func (d *Doctor) server(ctx context.Context, snapshot *model.Snapshot, n *model.Node) []Check {
	if !n.Up() {
		return []Check{noLogin(n.Failure)}
	}
	ctx, cancel := context.WithTimeout(ctx, serverLimit)
	defer cancel()
	session, err := db.Dial(ctx, d.Driver, n.Address, n.Sample.Server.SparePort)
	if err != nil {
		return []Check{noLogin(db.Failure(n.Address, err, time.Now()))}
	}
	defer session.Close()
	s := &server{Session: session, global: db.Privileges{}}
	if n.Status().Galera() && n.Sample.Server.Flavour != model.FlavourMariaDB {
		_ = s.Exec(ctx, db.DirtyReads) // or a node that is not ready refuses even a SELECT without tables
	}
	user, err := s.value(ctx, "SELECT CURRENT_USER()", 0)
	if err == nil {
		err = s.Each(ctx, "SHOW GRANTS", 1, func(r db.Row) {
			s.global.AddGrant(r)
			s.grants = append(s.grants, strings.Clone(r.Raw(0)))
		})
	}
	if err != nil {
		return []Check{unknown("login", "the account's privileges", err)}
	}
	s.account = quoteAccount(user)
	login := Check{ID: "login", Status: OK, Text: "login as " + s.account + " to " + s.Server.Version}
	first, privileges := []Check{login, d.encryption(ctx, s, n.Address)}, s.withDenied(s.privileges(ctx), snapshot, n)
	checks := slices.Concat(first, s.features(ctx), privileges, []Check{s.backupHistory(ctx)})
	if status := n.Status(); status.Galera() && !status.InPrimary() {
		return slices.Concat(outsideOfPrimary(status, checks), defects(&s.Server))
	}
	return slices.Concat(checks, otherGaps(snapshot, n), defects(&s.Server))
}

// outsideOfPrimary puts the state of a node in the place of the checks that it has refused for that state.
func outsideOfPrimary(status *model.Status, checks []Check) []Check {
	state := Check{
		ID: "primary", Status: Unknown, Text: "the node is " + model.Printable(status.ClusterStatus, 40) +
			", so it refuses queries, and is checked only in part",
		Fix: Fix{Advice: "galeratop check says why, and galeratop recover brings it back. Then run doctor again"},
	}
	return append(slices.DeleteFunc(checks, func(c Check) bool { return c.notReady }), state)
}

func noLogin(f *model.Failure) Check {
	c := Check{ID: "login", Status: Unknown, Text: "login: no answer yet", Without: []string{"all data from this server"}}
	if f == nil {
		return c
	}
	c.Text = "login: " + model.Printable(f.Text, 500)
	switch f.Kind { //nolint:exhaustive // the text of the others has their advice
	case model.FailAccess:
		c.Fix.Advice = "if there is no account yet, docs/start.md has the statements that create one"
	case model.FailTLS:
		c.ID = "tls"
	}
	return c
}

func unknown(id, what string, err error) Check {
	const errNotReady = 1047
	refusal, refused := errors.AsType[*mysql.MySQLError](err)
	return Check{
		ID: id, Status: Unknown, Text: what + ": " + model.Printable(err.Error(), 300),
		notReady: refused && refusal.Number == errNotReady,
	}
}

// quoteAccount turns CURRENT_USER() into a name for GRANT. Backticks mean the same under every sql_mode, unlike a
// backslash in a string. A name that cannot be printed as it is gets a placeholder that no server accepts.
func quoteAccount(current string) string {
	at := strings.LastIndexByte(current, '@')
	if at < 0 || model.Printable(current, 1000) != current {
		return "<the account>"
	}
	part := func(name string) string {
		if name == "" {
			return "''"
		}
		return quote.Name(name)
	}
	return part(current[:at]) + "@" + part(current[at+1:])
}
