package resources

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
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

// sumNumbered adds up the files that differ only in a number, such as binary logs, before the list is cut.
const sumNumbered = `awk -F '\t' '{ sub(/\.[0-9][0-9][0-9][0-9][0-9][0-9]+$/, ".000000", $2); kib[$2] += $1 } ` +
	`END { for (file in kib) printf "%.0f\t%s\n", kib[file], file }'`

// listSizes lists what is in some directories. The largest tables of the first one come before their schemas, because
// du counts each file only once.
const listSizes = `tables=$(timeout 1 ls -dS "$1"/*/*.ibd | head -n 3); ` +
	`for d; do set -- "$@" "$d".galeratop-* "$d"/*; shift; done; ` +
	`timeout 2 du -skx $tables "$@" | ` + sumNumbered + ` | sort -rn | head -n 500`

// withLargest returns the limits of the directories, and says what takes the room where that is tight, as far as the
// login may read it.
func (r *Reader) withLargest(
	ctx context.Context, root string, dirs []model.Dir, all []fileSystem,
) []model.ResourceLimit {
	limits := limitsOf(dirs, all)
	for i, l := range limits {
		if l.Of != model.Room || !l.Tight() {
			continue
		}
		var paths []string
		for j, dir := range dirs {
			if all[j].is(all[slices.Index(dirs, l.In)]) && !slices.Contains(paths, root+dir.Path) {
				paths = append(paths, root+dir.Path)
			}
		}
		limits[i].Largest = largest(r.script(ctx, listSizes, paths...), l.Used)
	}
	return limits
}

func largest(du string, used int64) string {
	const shown, smallestPart = 3, 20
	sizes := map[string]int64{}
	for line := range strings.Lines(du) {
		kib, file, _ := strings.Cut(strings.TrimSpace(line), "\t")
		name := model.Printable(path.Base(file), 64)
		if path.Ext(name) == ".ibd" {
			name = model.Printable(path.Base(path.Dir(file)), 64) + "/" + name
		}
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
			parts = append(parts, name+" "+humanize.Bytes(sizes[name]))
		}
	}
	return strings.Join(parts, ", ")
}

// Unwritable is Unwritable, and reports whether the data directory could be searched to its end.
func (r *Reader) Unwritable(ctx context.Context) (names []string, searched bool) {
	const script = `cd "$3" || cd "$1" && [ -r . ] && [ -d mysql ] && ` +
		`find . -maxdepth 2 \( -name lost+found -o -name '.?*' \) -prune -o ` +
		`\( -type d -o -name '*.ibd' -o -name 'ib[d_]*[0-9]' -o -name grastate.dat -o -name galera.cache \) ` +
		`! -user "$2" ! \( -group "$4" -perm -020 \) ! -perm -002 -print | ` +
		`while read -r f; do ls -ldn "$f" | { read -r mode _ _ group _; case $mode in *+) false;; ` + // + is an ACL
		`?????w*) ! grep ^Groups "$5" | grep -qw "$group";; esac; } || continue; ` +
		`[ -f "$f" ] || [ "$f" = . ] || [ -e "$f/db.opt" ] && echo "$f"; done | head -n 5 && echo /`
	if r.process.pid == "" {
		return nil, false
	}
	status := r.process.file("status")
	ids := r.grep(ctx, "^[UG]id", status)
	uid, gid := ids.number(status, "Uid:"), ids.number(status, "Gid:")
	if uid.V == 0 || !isPlainPath(r.server.DataDir) {
		return nil, uid == model.N(0) // root may write all
	}
	found := r.script(ctx, script, r.server.DataDir, uid.Text(), r.process.file("cwd"), gid.Text(), status)
	found, searched = strings.CutSuffix(found, "/\n")
	for line := range strings.Lines(found) {
		names = append(names, model.Printable(path.Join(r.server.DataDir, strings.TrimSpace(line)), 200))
	}
	return names, searched
}

// Lacks reports whether the server's host is known not to have a file. Call Find or Limits first.
func (r *Reader) Lacks(ctx context.Context, file string) bool {
	if r.process.pid == "" || !isPlainPath(file) {
		return false
	}
	// The server may have a root of its own, and a directory that the login cannot enter proves nothing.
	const script = `[ -e "$2$1" ] || ls -dL "$1" 2>&1 >/dev/null`
	return strings.Contains(r.script(ctx, script, file, r.process.file("root")), "No such file")
}

// Forbids reports whether the mode of a file, or of a directory above it, keeps the server's user from reading it. Call
// Find or Limits first.
func (r *Reader) Forbids(ctx context.Context, file string) bool {
	if r.process.pid == "" || !isPlainPath(file) {
		return false
	}
	status := r.process.file("status")
	ids := r.grep(ctx, "^([UG]id|Groups)", status)
	uid, groups := ids.number(status, "Uid:"), slices.Concat(ids.words(status, "Gid:"), ids.words(status, "Groups:"))
	const script = `f=$(readlink -m "$1"); while [ -n "$f" ]; do ls -ldn "$f"; f=${f%/*}; done`
	for line := range strings.Lines(r.script(ctx, script, file)) {
		if uid.V != 0 && forbids(strings.Fields(line), uid.Text(), groups) {
			return true
		}
	}
	return false
}

// forbids takes a line of ls -ln. An access control list may allow more than the mode shows.
func forbids(words []string, uid string, groups []string) bool {
	if len(words) < 4 || len(words[0]) < len("-rwxrwxrwx") {
		return false
	}
	mode, owner, group := words[0], words[2], words[3]
	own := mode[7:10]
	switch {
	case strings.HasSuffix(mode, "+"):
		return false
	case owner == uid:
		own = mode[1:4]
	case slices.Contains(groups, group):
		own = mode[4:7]
	}
	if mode[0] == 'd' {
		return !strings.ContainsAny(own, "xst")
	}
	return own[0] != 'r'
}
