package verify

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
)

// sum is one server's row count and checksum for a span.
type sum struct {
	rows int64
	hash string
}

func (s sum) String() string { return strconv.FormatInt(s.rows, 10) + " " + s.hash }

// poison is added for a row whose hash is NULL. No real sum is this large.
const poison = "10000000000000000000000000000000"

var errUnreadable = errors.New("a row is longer than max_allowed_packet")

// hash returns the expression for a row's hash. It uses SHA-256: CRC32 misses two rows that swap values, and MD5 is
// unavailable in FIPS mode.
func (t *table) hash() string { return "SHA2(" + t.serialised(t.columns) + ",256)" }

// serialised returns an expression that is the same for two rows exactly if they are equal in these columns.
func (t *table) serialised(columns []string) string {
	cells := make([]string, len(columns))
	for i, name := range columns {
		if c := t.defs[0].column(name); t.nullable(name) {
			cells[i] = c.hashInput()
		} else {
			cells[i] = c.hashArguments()
		}
	}
	return "CONCAT(" + strings.Join(cells, ",',',") + ")"
}

// summed returns the select list for a sum. Row hashes are added, not XORed: in a table without a key, duplicate rows
// would cancel out. CRC32 only turns a hash into a number, which CONV does for half as much again as the whole
// statement costs.
func (t *table) summed() string {
	return "COUNT(*), IFNULL(SUM(IFNULL(CRC32(" + t.hash() + ")," + poison + ")),0)"
}

func sumOf(row db.Row) sum { return sum{row.Num(0).V, row.Text(1, 80)} }

func (s sum) poisoned() bool { return len(s.hash) >= len(poison) }

// sums checksums a span on all servers concurrently.
func (r *run) sums(ctx context.Context, t *table, s span) ([]sum, error) {
	out := make([]sum, len(t.servers))
	sql := "SELECT " + t.summed() + t.from()
	begin := time.Now()
	err := r.each(ctx, t.servers, func(ctx context.Context, i int, server *server) error {
		err := r.query(ctx, server, sql+t.within(i, s), 2, func(row db.Row) { out[i] = sumOf(row) })
		if err == nil && out[i].poisoned() {
			return errUnreadable
		}
		return err
	})
	r.throttle.read(time.Since(begin))
	return out, err
}

// compareSums reports whether all sums are equal, and returns the highest row count with the index of its server.
func compareSums(servers []*server, sums []sum) (equal bool, most int64, where int) {
	texts := make([]string, len(sums))
	for i, s := range sums {
		texts[i] = s.String()
		if servers[i].excluded == "" && s.rows >= most {
			most, where = s.rows, i
		}
	}
	return allEqual(servers, texts), most, where
}

// listed is the hash of each row on each server; "" where it has no such row.
type listed struct {
	keys   map[string]key
	hashes map[string][]string
}

// unnamed reports whether a row has a key that is too long to be read. Such rows are not told apart.
func (l listed) unnamed() bool {
	for _, k := range l.keys {
		if k == nil {
			return true
		}
	}
	return false
}

// list reads the keys and hashes of up to most rows per server, and reports whether it hit that limit. from returns the
// FROM and WHERE clauses.
func (r *run) list(ctx context.Context, t *table, from func(i int) string, most int) (listed, bool, error) {
	all := make([]map[string]string, len(t.servers))
	keys := make([]map[string]key, len(t.servers))
	sql := "SELECT " + t.keys(t.identity) + "," + t.hash()
	begin := time.Now()
	err := r.each(ctx, t.servers, func(ctx context.Context, i int, server *server) error {
		all[i], keys[i] = map[string]string{}, map[string]key{}
		return r.query(ctx, server, sql+from(i)+" LIMIT "+strconv.Itoa(most), len(t.identity)+1, func(row db.Row) {
			k := keyOf(row, len(t.identity))
			id := k.id()
			if k == nil {
				id = "too long" // the empty key is that of an empty string
			}
			keys[i][id], all[i][id] = k, row.Text(len(t.identity), 64)
		})
	})
	r.throttle.worked(time.Since(begin))
	out := listed{map[string]key{}, map[string][]string{}}
	full := false
	for i := range t.servers {
		full = full || len(all[i]) >= most
		for id, hash := range all[i] {
			if out.hashes[id] == nil {
				out.keys[id], out.hashes[id] = keys[i][id], make([]string, len(t.servers))
			}
			out.hashes[id][i] = hash
		}
	}
	return out, full, err
}
