package collector

import (
	"bytes"
	"context"
	"database/sql/driver"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

type recordingConn struct {
	driver.Conn
	asked []string
}

func (o *recordingConn) QueryContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Rows, error) {
	o.asked = append(o.asked, sql)
	return o.Conn.(driver.QueryerContext).QueryContext(ctx, sql, args)
}

// wrongReleaseSession connects to a simulated MariaDB 10.11 but treats it as 11.3, which has SENT_ROWS.
func wrongReleaseSession(t *testing.T) (*db.Session, *recordingConn) {
	t.Helper()
	driver, address := simulated(t, model.FlavourMariaDB)
	cfg, err := driver(address)
	must(t, err)
	s, err := db.Open(t.Context(), cfg)
	must(t, err)
	t.Cleanup(s.Close)
	o := &recordingConn{Conn: s.Wire.Conn}
	s.Wire.Conn, s.Server.Release = o, 110300
	return s, o
}

func TestAServerThatLacksAColumnIsAskedInTheNextForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := wrongReleaseSession(t)
		for range 3 {
			var sample model.Sample
			must(t, s.Ask(t.Context(), db.Processes, &sample, 100))
			if len(sample.Processes.Rows) == 0 {
				t.Error("no threads")
			}
		}
		var sent []string
		for _, sql := range o.asked {
			sent = append(sent, map[bool]string{true: "without", false: "with"}[strings.Contains(sql, "NULL AS SENT_ROWS")])
		}
		if got := strings.Join(sent, " "); got != "with without without without" {
			t.Errorf("asked %s the column", got)
		}
	})
}

func TestAFormThatIsRefusedForAnotherReasonIsNotReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := wrongReleaseSession(t)
		st := &db.Statement{Name: "broken", Forms: []db.Form{{SQL: "SELECT FROM WHERE"}, {SQL: "SELECT 1"}}, Start: func(*model.Sample) {}}
		if err := s.Ask(t.Context(), st, &model.Sample{}, 0); !db.IsServerError(err, 1064) || len(o.asked) != 1 {
			t.Errorf("%v after asking %q", err, o.asked)
		}
	})
}

// A plugin may be installed later, so nothing is cached when all forms fail.
func TestAStatementThatNoFormAnswersIsTriedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := wrongReleaseSession(t)
		st := &db.Statement{
			Name: "absent", Forms: []db.Form{{SQL: "SELECT A FROM mysql.absent"}, {SQL: "SELECT B FROM mysql.absent"}},
			Start: func(*model.Sample) { t.Error("an answer") },
		}
		for range 2 {
			if err := s.Ask(t.Context(), st, &model.Sample{}, 0); !db.IsServerError(err, db.NoSuchObject...) || db.Broken(err) {
				t.Error(err)
			}
		}
		if want := []string{st.Forms[0].SQL, st.Forms[1].SQL, st.Forms[0].SQL, st.Forms[1].SQL}; !slices.Equal(o.asked, want) {
			t.Errorf("asked %q", o.asked)
		}
	})
}

// fakeVersionConn makes the server report a newer release.
type fakeVersionConn struct{ net.Conn }

func (c fakeVersionConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	copy(b, bytes.ReplaceAll(b[:n], []byte("10.11."), []byte("11.11.")))
	return n, err
}

func TestAMissingColumnCostsNoConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		driver, address := simulated(t, model.FlavourMariaDB)
		w := watch(t, Options{Seeds: []string{address}, Driver: func(at string) (*mysql.Config, error) {
			cfg, err := driver(at)
			dial := cfg.DialFunc
			cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
				c, err := dial(ctx, network, address)
				return fakeVersionConn{c}, err
			}
			return cfg, err
		}})
		w.Demand(model.SubjectProcesses)
		w.within(3, "all threads of a server that says to be 11.11", func(s *model.Snapshot) bool {
			n := s.Nodes[0]
			return n.Up() && n.Sample.Server.Release == 111119 && !n.Sample.Processes.Glance &&
				n.Sample.Processes.Error == "" && len(n.Sample.Processes.Rows) > 0
		})
		own := w.last.Nodes[0].Sample.Processes.Own
		for range 3 {
			n := w.next().Nodes[0]
			if !n.Up() || n.Sample.Processes.Error != "" || n.Sample.Processes.Own[0] != own[0] {
				t.Errorf("connected anew: %v, then %v, %q", own, n.Sample.Processes.Own, n.Sample.Processes.Error)
			}
		}
	})
}
