package actiontest

import (
	"context"
	"database/sql"
	"slices"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/model"
)

// LabUser returns the driver configuration of a lab account, whose password is its name.
func LabUser(name string) func(address string) (*mysql.Config, error) {
	return func(address string) (*mysql.Config, error) {
		cfg := mysql.NewConfig()
		cfg.Net, cfg.Addr, cfg.User, cfg.Passwd = "tcp", address, name, name
		cfg.Logger = &mysql.NopLogger{}
		return cfg, nil
	}
}

// LabConsole opens a console and waits until it sees all members of a real cluster. It may show other servers too: an
// idle source keeps a replica's connection long after the replica has stopped.
func LabConsole(t *testing.T, c *cluster.Cluster, user string, session actions.Session) *Console {
	t.Helper()
	out := OpenConsole(t, c.Addresses(), LabUser(user), session)
	out.Until("all members", func(s *model.Snapshot) bool {
		return !slices.ContainsFunc(c.Nodes(), func(member *cluster.Node) bool {
			return !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Name == member.Name && n.Up() })
		})
	})
	return out
}

// Must fails the test on an error.
var Must = cluster.Must

// LabClient opens an application connection to a real node.
func LabClient(t *testing.T, n *cluster.Node, params string) *sql.Conn {
	t.Helper()
	db, err := sql.Open("mysql", "lab:lab@tcp("+n.Address+")/"+params)
	Must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	conn, err := db.Conn(t.Context())
	Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// Drain runs a statement and reads all its rows.
func Drain(ctx context.Context, conn *sql.Conn, query string, args ...any) error {
	rows, err := conn.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for more := true; more; {
		more = rows.Next()
	}
	return rows.Err()
}

// Status reads one status variable directly from the server.
func Status(t *testing.T, n *cluster.Node, name string) string {
	t.Helper()
	all, err := n.Status(t.Context(), name)
	Must(t, err)
	return all[name]
}

// Scalar runs a query that returns a single value.
func Scalar(t *testing.T, n *cluster.Node, query string) string {
	t.Helper()
	var out string
	Must(t, n.DB().QueryRowContext(t.Context(), query).Scan(&out))
	return out
}

// LabHosts returns access to the hosts of a real cluster.
func LabHosts(c *cluster.Cluster) *inventory.Hosts {
	h := service.Of(c)
	return &inventory.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
}
