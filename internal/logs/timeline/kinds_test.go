package timeline

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// excerpt gives a time to those lines that begin with a level, as the server would.
func excerpt(t *testing.T, lines ...string) *Account {
	t.Helper()
	var all strings.Builder
	for _, line := range lines {
		if strings.HasPrefix(line, "[") {
			all.WriteString("2023-07-11 04:30:10 0 ")
		}
		all.WriteString(line + "\n")
	}
	return read(t, Options{}, text("x.log", all.String()))
}

// told is a case: the cause of its lines, and the number of one that has to be quoted.
type told struct {
	cause string
	quote int
	lines []string
}

func expectTold(t *testing.T, cases map[string]told) {
	t.Helper()
	for title, c := range cases {
		for _, end := range []string{"", "[ERROR] Aborting"} {
			a := excerpt(t, append(slices.Clone(c.lines), end)...)
			got := a.Conclusions[0]
			quoted := slices.ContainsFunc(got.Evidence, func(q Quote) bool { return q.Line == c.quote })
			if got.Cause != c.cause || !quoted {
				t.Errorf("%s: want %q and line %d, got %q:\n%s", title, c.cause, c.quote, got.Cause, a.Text(160, false))
			}
		}
	}
}

func TestARefusalIsAboutWhatItsLineNames(t *testing.T) {
	const (
		bare   = "[ERROR] WSREP: Permission denied"
		listen = "[ERROR] WSREP: error while trying to listen 'tcp://0.0.0.0:5567', asio error 'bind: Permission denied'"
		passed = "[ERROR] WSREP: ./gcs/src/gcs_core.cpp:gcs_core_open():221: Failed to open backend connection: -13 (Permission denied)"
		audit  = `audit: avc:  denied  { name_connect } for  pid=9 comm="socat" dest=4444 scontext=system_u:system_r:mysqld_t:s0 `
	)
	expectTold(t, map[string]told{
		"the group's port": {"port-denied", 2, []string{bare, listen, passed}},
		"socat connects":   {"port-denied", 1, []string{"2023/07/11 04:30:10 socat[8] E connect(5, AF=2 192.0.2.7:4444, 16): Permission denied"}},
		"rsync connects":   {"port-denied", 1, []string{"rsync: [sender] failed to connect to db2 (192.0.2.7): Permission denied (13)"}},
		"rsync listens":    {"port-denied", 1, []string{"rsyncd[8]: bind() failed: Permission denied (address-family 2)"}},
		"an IST is sent":   {"port-denied", 1, []string{"[ERROR] WSREP: IST sender, failed to connect 'tcp://db2:4568': Permission denied"}},
		"an IST is awaited": {
			"port-denied", 1, []string{"[Warning] WSREP: Failed to open IST listener at tcp://db2:4568', asio error 'Permission denied'"},
		},
		"SELinux":         {"port-denied", 1, []string{audit + "permissive=0"}},
		"it only watches": {"", 2, []string{audit + "permissive=1", "[ERROR] InnoDB: a new error"}},
		"nothing named":   {"denied", 1, []string{bare, passed}},
		"a program":       {"denied", 1, []string{"[ERROR] /usr/sbin/mariadbd: setrlimit: Permission denied"}},
		"a path":          {"owner", 2, []string{bare, "[ERROR] WSREP: cannot open '/srv/db/gvwstate.dat.tmp': Permission denied"}},
		"a socket's file": {"owner", 1, []string{"[ERROR] Can't start server : Bind on unix socket: Permission denied"}},
	})
	if c := excerpt(t, bare).Conclusions[0]; c.Grade != model.GradePossible {
		t.Errorf("%+v", c)
	}
}
