package resources

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// fileKinds are counted together. The first match wins.
var fileKinds = []struct {
	form *regexp.Regexp
	name string
}{
	{regexp.MustCompile(`\.galeratop-`), "galeratop's copies of earlier data"},
	{regexp.MustCompile(`^gcache\.page\.`), "gcache pages"},
	{regexp.MustCompile(`relay.*\.\d{6,}$`), "relay logs"},
	{regexp.MustCompile(`\.\d{6,}$`), "binary logs"},
	{regexp.MustCompile(`^undo_?\d+$`), "undo logs"},
}

// withLargest says what takes the room where that is tight, as far as the login may read it.
func (r *Reader) withLargest(ctx context.Context, root string, limits []clue.Limit) []clue.Limit {
	const script = `timeout 2 du -skx "$1".galeratop-* "$1"/* | sort -rn | head -n 500`
	for i := range limits {
		if l := &limits[i]; l.Of == clue.Room && l.Tight() {
			l.Largest = largest(r.script(ctx, script, root+l.In.Path), l.Used)
		}
	}
	return limits
}

func largest(du string, used int64) string {
	const shown, smallestPart = 3, 20
	sizes := map[string]int64{}
	for line := range strings.Lines(du) {
		kib, file, _ := strings.Cut(strings.TrimSpace(line), "\t")
		name := model.Printable(path.Base(file), 64)
		for _, kind := range fileKinds {
			if kind.form.MatchString(name) {
				name = kind.name
			}
		}
		sizes[name] += kibibytes(numberAt([]string{kib}, 0)).V
	}
	bySize := func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) }
	var parts []string
	for _, name := range slices.SortedFunc(maps.Keys(sizes), bySize) {
		if len(parts) < shown && sizes[name] > used/smallestPart {
			parts = append(parts, name+" "+phrase.Bytes(sizes[name]))
		}
	}
	return strings.Join(parts, ", ")
}

// Unwritable returns some schemas and data files that belong to another user than the server's, and that it cannot
// write. Call Limits first.
func (r *Reader) Unwritable(ctx context.Context) (names []string) {
	const script = `cd "$3" || cd "$1" && [ -e grastate.dat ] && ` +
		`find . -maxdepth 2 \( -name lost+found -o -name '.?*' \) -prune -o ` +
		`\( -type d -o -name '*.ibd' -o -name 'ib[d_]*[0-9]' -o -name grastate.dat -o -name galera.cache \) ` +
		`! -user "$2" ! -perm -020 ! -perm -002 -print | ` +
		`while read -r f; do [ -f "$f" ] || [ "$f" = . ] || [ -e "$f/db.opt" ] && echo "$f"; done | head -n 5`
	if r.process.pid == "" {
		return nil
	}
	status := r.process.file("status")
	uid := r.grep(ctx, "^Uid", status).number(status, "Uid:")
	if uid.V == 0 || !isPlainPath(r.server.DataDir) {
		return nil
	}
	for line := range strings.Lines(r.script(ctx, script, r.server.DataDir, uid.Text(), r.process.file("cwd"))) {
		names = append(names, model.Printable(path.Join(r.server.DataDir, strings.TrimSpace(line)), 200))
	}
	return names
}
