//go:build linux

package actiontest

import (
	"database/sql"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// Scan returns a statement that keeps a core busy for so many rows.
func Scan(rows int) string {
	return fmt.Sprint("SELECT SUM(CRC32(seq)) FROM app.seq_1_to_1000000000 WHERE seq < ", rows)
}

// StartShop returns two nodes with the table app.t and the accounts web and dba, and a pool of web on the first.
func StartShop(t *testing.T) (*cluster.Cluster, *sql.DB) {
	t.Helper()
	c := cluster.Start(t, 2)
	cluster.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)",
		"INSERT INTO app.t VALUES (1)", "GRANT ALL ON app.* TO web IDENTIFIED BY 'web' WITH MAX_USER_CONNECTIONS 90",
		"GRANT PROCESS, SLAVE MONITOR, SELECT, CONNECTION ADMIN ON *.* TO dba IDENTIFIED BY 'dba'"))
	cluster.Must(t, c.Node(2).Exec(t.Context(), "CREATE DATABASE barrier")) // the accounts have then arrived there
	cfg, err := LabUser("web")(c.Node(1).Address)
	cluster.Must(t, err)
	return c, OpenDB(t, cfg)
}

// Repeat has some clients send a request again and again, until the test ends.
func Repeat(t *testing.T, count int, request func()) {
	var all sync.WaitGroup
	t.Cleanup(all.Wait)
	for range count {
		all.Go(func() {
			for ; t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
				request()
			}
		})
	}
}
