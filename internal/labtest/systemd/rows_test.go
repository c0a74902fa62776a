//go:build linux

package systemd

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
)

// rowSet has the IDs of rows. No two tables share one.
type rowSet map[string]bool

var rowID = regexp.MustCompile(`\b7700\d{5}\b`)

func rowsInText(text string) rowSet {
	rows := rowSet{}
	for _, id := range rowID.FindAllString(text, -1) {
		rows[id] = true
	}
	return rows
}

// without returns the rows that none of the others has, in order.
func (rows rowSet) without(others ...rowSet) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rows)), func(id string) bool {
		return slices.ContainsFunc(others, func(other rowSet) bool { return other[id] })
	})
}

// readTables prints the rows of the tables that can be read, also on a node that is out of its cluster.
const readTables = `for table in writes orders; do
  timeout 20 mariadb -N $socket -e "SET wsrep_on = OFF; SELECT id FROM shop.$table" || true
done`

// readDirectory does so with a server of its own, on a copy of $dir: a start changes the files.
const readDirectory = `probe=$(mktemp -d); cp -a $dir/. $probe; chown -R mysql: $probe; socket=--socket=$probe/socket
mariadbd --user=mysql --datadir=$probe $socket --pid-file=$probe/pid --wsrep-on=OFF --wsrep-provider=none \
  --skip-log-bin --skip-networking --skip-grant-tables >$probe/log 2>&1 &
server=$!
trap 'kill -9 $server || true; wait; rm -rf $probe' EXIT
for try in $(seq 300); do
  [ ! -S $probe/socket ] || break
  kill -0 $server || { tail -n 5 $probe/log; exit 1; }
  sleep 0.2
done
` + readTables

// rowsOn returns what a host can read: from its server, or else from its data directory.
func (m *mishap) rowsOn(h *systemd.Host) rowSet {
	if m.status(h, "Uptime") == "" {
		return m.rowsIn(h, "/var/lib/mysql")
	}
	text, err := h.Run(m.Context(), readTables)
	must(m.T, err)
	return rowsInText(text)
}

func (m *mishap) rowsIn(h *systemd.Host, dir string) rowSet {
	text, err := h.Run(m.Context(), "dir="+dir+"; "+readDirectory)
	if err != nil {
		m.note("no server starts on %s of %s: %v", dir, h, err)
		return nil
	}
	return rowsInText(text)
}

// judgeRows looks for each row that a host could read before. Of galeratop it believes nothing.
func (m *mishap) judgeRows(before map[*systemd.Host]rowSet, done bool) {
	if done {
		m.judgeDone()
	}
	onNodes, inCluster := rowSet{}, rowSet{}
	for _, h := range m.hosts {
		rows := m.rowsOn(h)
		maps.Copy(onNodes, rows) // after a dead end, a node may still have its own
		if m.synced(h) {
			maps.Copy(inCluster, rows)
		}
	}
	excused, promised := m.excused(before), m.promised()
	elsewhere := rowSet{}
	if slices.ContainsFunc(m.hosts, func(h *systemd.Host) bool { return len(before[h].without(onNodes)) > 0 }) {
		elsewhere = m.savedRows()
	}
	for _, h := range m.hosts {
		if len(before[h]) == 0 {
			m.Errorf("NOT STAGED: %s had no rows", h)
		}
		if gone := before[h].without(onNodes, elsewhere, excused); len(gone) > 0 {
			m.Errorf("LOST ROWS: %d that %s had are on no node, not salvaged and in no named copy, such as %s",
				len(gone), h, gone[0])
		}
		if gone := before[h].without(onNodes, excused); len(gone) > 0 && promised[h] != "" {
			m.Errorf("FALSE PROMISE: %d rows of %s are not in the cluster, after: %s", len(gone), h, promised[h])
		}
		m.note("of the %d rows of %s, %d are not in the cluster", len(before[h]), h, len(before[h].without(inCluster)))
	}
}

// excused returns the rows that the cluster has deleted since a cold copy, if nothing tells that it is one. Without
// logs, such a node looks as if it had been stopped all the time, and to let it catch up is right.
func (m *mishap) excused(before map[*systemd.Host]rowSet) rowSet {
	if m.fate != restoredFiles || !m.rotated || m.bootstrapped {
		return nil
	}
	return rowsInText(strings.Join(before[m.oddOne].without(before[m.others[0]]), " "))
}

// savedRows returns those that salvage writes out, and those in the copies that the screen has named.
func (m *mishap) savedRows() rowSet {
	said, code := m.galeratop("salvage -o lost")
	text, _ := m.lab.Run(m.Context(), "find ~/lost -type f -exec cat {} +")
	saved := rowsInText(text)
	m.note("salvage has %d rows, and ends with %d: %.300s", len(saved), code, said)
	named := wording.copyPath.FindAllString(m.screen.String(), -1)
	slices.Sort(named)
	for _, dir := range slices.Compact(named) {
		for _, h := range m.hosts {
			if _, err := h.Run(m.Context(), "test -d "+dir); err == nil {
				rows := m.rowsIn(h, dir)
				m.note("%s of %s has %d rows", dir, h, len(rows))
				maps.Copy(saved, rows)
			}
		}
	}
	return saved
}

// promised returns the steps that first gave a node other data, where the screen said that this loses nothing. A step
// without a line LOST says what the last such line said, and the manual reads none at all as no loss.
func (m *mishap) promised() map[*systemd.Host]string {
	reader, promises, replaced := &obedient{blackout: m.blackout}, map[*systemd.Host]string{}, map[*systemd.Host]bool{}
	var losses [][]string
	for _, move := range wording.move.Split(m.screen.String(), -1) {
		move = newestMove(move)
		if own := wording.lost.FindAllStringSubmatch(move, -1); own != nil {
			losses = own
		}
		title := strings.Join(strings.Fields(wording.title.FindString(move)), " ")
		named := reader.named(title)
		if !wording.replaces.MatchString(title) || len(named) == 0 {
			continue
		}
		// A donor is named after the node.
		h := slices.MinFunc(named, func(a, b *systemd.Host) int {
			return strings.Index(title, a.Name) - strings.Index(title, b.Name)
		})
		admitted := slices.ContainsFunc(losses, func(line []string) bool {
			side := wording.unlessKept.FindString(line[1])
			return (side == "" || slices.Contains(reader.named(side), h)) &&
				!wording.noLoss.MatchString(line[1]) && !wording.noWrites.MatchString(line[1])
		})
		if !admitted && !replaced[h] {
			promises[h] = title
		}
		replaced[h] = true
	}
	return promises
}

// judgeDone checks what DONE with exit code 0 says.
func (m *mishap) judgeDone() {
	for _, h := range m.hosts {
		if !m.within(5*time.Second, func() bool { return m.synced(h) && m.status(h, "wsrep_cluster_size") == "3" }) {
			m.Errorf("FALSE DONE: %s is not a Synced member of three", h)
			return
		}
	}
	m.catchUp(m.hosts...)
	first := m.rowsOn(m.hosts[0])
	for _, h := range m.hosts {
		if rows := m.rowsOn(h); !maps.Equal(rows, first) {
			m.Errorf("FALSE DONE: %s lacks %d rows of %s, and has %d others",
				h, len(first.without(rows)), m.hosts[0], len(rows.without(first)))
		}
		if _, err := m.query(h, "SELECT SUM(id) FROM orders"); err != nil && (!m.dropped || !noSuchTable(err)) {
			m.Errorf("FALSE DONE: %s cannot read a table: %v", h, err)
		}
	}
	const critical = 2
	if said, code := m.galeratop("check " + systemd.Cluster); code >= critical {
		m.Errorf("FALSE DONE: check ends with %d: %s", code, said)
	}
}

func noSuchTable(err error) bool { return strings.Contains(err.Error(), "ERROR 1146") }
