package host

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/safe"
)

// History holds lines from a node's error logs. ReadHistory keeps those that tell of events and errors, from the
// current and a few rotated logs.
type History struct {
	Text      string
	Zone      *time.Location // for timestamps without a zone
	Truncated bool           // earlier lines were dropped
	// Counts has the latest warnings and errors, each with a tab and the number of lines like it. It is empty if Text
	// is not filtered.
	Counts string
}

// historyScript filters a log file or a unit's journal on the host, to transfer only relevant lines. Its input is
// bounded, since a log may have grown for years. Between two landmarks, only the first three of a kind of line pass, so
// that a flood of errors does not push the views out. The last lines of a flood show whether it goes on.
// Before that come the counts: of the end of the log, one row for each kind of warning or error in each minute.
const historyScript = `date +%z
[ "$1" = journal ] || { [ ! -e "$2" ] && ls -- "$2"[.-]* >/dev/null 2>&1; } || tail -c 1 -- "$2" >/dev/null || exit 1
if [ "$1" = journal ]; then journalctl --no-pager -o short-iso -n 5000 -u "$2"
else tail -c 2000000 -- "$2"; fi 2>/dev/null | LC_ALL=C awk '
!match($0, /[0-9]:[0-9][0-9]:/) { next }
{ minute = substr($0, 1, RSTART + 3); $0 = substr($0, 1, 400) }
!rows { text[++rows] = $0 }
!/[[](Warning|ERROR)]|Created page / { next }
{ kind = $0; gsub(/[0-9a-f]+/, "", kind); key = seen[kind]++ ? minute kind : kind }
!(key in row) { row[key] = ++rows }
{ text[row[key]] = $0; count[row[key]]++ }
END { for (i = rows > 300 ? rows - 299 : 1; i <= rows; i++) print text[i] "\t" (count[i] + 0) }' 2>/dev/null
echo "` + endOfCounts + `"
if [ "$1" = journal ]; then journalctl --no-pager -o short-iso -n 300000 -u "$2"
else ls -1tr -- "$2" "$2"[.-]* 2>/dev/null | tail -n 4 | while IFS= read -r f; do
case $f in *.gz) gzip -dc -- "$f";; *.xz) xz -dc -- "$f";; *.bz2) bzip2 -dc -- "$f";; *.zst) zstd -dcq -- "$f";;
*) tail -c 67108864 -- "$f";; esac 2>/dev/null | tail -c 67108864; done
fi | LC_ALL=C grep -aE "$3" | if command -v awk >/dev/null; then LC_ALL=C KEEP=$4 awk '
$0 ~ ENVIRON["KEEP"] { split("", seen); n = 0; print; next }
{ kind = substr($0, 1, 160); gsub(/[0-9]+/, "", kind); $0 = substr($0, 1, 4000) }
function flush(i) { for (i = n < 5 ? 0 : n - 5; i < n; i++) print last[i % 5]; n = 0 }
seen[kind]++ < 3 { flush(); print; next }
{ last[n++ % 5] = $0 }
END { flush() }'
else cat; fi | tail -c 900000`

const endOfCounts = "end of counts"

// ReadHistory reads the logs of the node's server.
func ReadHistory(ctx context.Context, w transport.Transport, name string, facts Facts) (*History, error) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	return r.readLog(r.history)
}

// readLog reads the log where the server writes it: to a file, the journal, or the output of its container.
func (r *Reader) readLog(read func(kind, source string) (*History, error)) (*History, error) {
	kind, source, err := r.logSource()
	if kind != "file" {
		if h := r.serverOutput(); h != nil {
			return h, nil
		}
	}
	if err != nil {
		return nil, err
	}
	h, err := read(kind, source)
	if err != nil && kind == "file" { // a container that does not run still has its output
		if output := r.serverOutput(); output != nil {
			return output, nil
		}
	}
	return h, err
}

// serverOutput returns the container's output if it has the server's log, or else nil. Kubernetes makes a new container
// at each restart, so why the server ended is in the output of the previous one.
func (r *Reader) serverOutput() *History {
	var (
		previous *History
		reading  safe.Group
	)
	if r.transport.ViaKubernetes() {
		reading.Go(func() { previous = r.containerLog("--previous") })
	}
	h := r.containerLog()
	reading.Wait()
	switch {
	case h == nil:
		h = previous
	case previous != nil && !h.Truncated && previous.Text != h.Text: // while no container runs, both are the last one
		h.Text, h.Truncated = strings.TrimSuffix(previous.Text, "\n")+"\n"+h.Text, previous.Truncated
	}
	if h == nil || !isServerLog(h.Text) {
		return nil
	}
	return h
}

// isServerLog reports whether a container's output has the server's log, and not only that of its entrypoint.
func isServerLog(text string) bool {
	return strings.Contains(text, "WSREP") || strings.Contains(text, "[Galera]") || strings.Contains(text, "[ERROR]")
}

func (r *Reader) history(kind, source string) (_ *History, err error) {
	read := r.asServer
	if kind == "journal" {
		read = r.run
	}
	var zone, rest string
	_, noShell := shellless.Load(r.host)
	if !noShell {
		var text string
		text, err = read("sh", "-c", historyScript, "sh", kind, source, errorlog.Filter(), errorlog.Landmarks())
		zone, rest, _ = strings.Cut(text, "\n")
	}
	if refused := transport.KindOf(err); noShell || refused == transport.BadName || refused == transport.Denied {
		// Unknown prefixes only get plain arguments, and sudoers may forbid a shell. Fall back to the unfiltered tail.
		r.fatal = nil
		if refused == transport.Denied {
			shellless.Store(r.host, true) // each refusal is a line in someone's security log
		}
		return r.logTail(kind, source)
	}
	if err != nil {
		return nil, err
	}
	counts, events, counted := strings.Cut("\n"+rest, "\n"+endOfCounts+"\n")
	if !counted {
		return historyOf(rest, zone)
	}
	h, err := historyOf(events, zone)
	if err == nil {
		h.Counts = counts
	}
	return h, err
}

// ReadLog returns up to the last 900,000 bytes of the server's log, unfiltered.
func ReadLog(ctx context.Context, w transport.Transport, name string, facts Facts) (*History, error) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	return r.readLog(r.logTail)
}

func (r *Reader) logTail(kind, source string) (*History, error) {
	zone, err := r.run("date", "+%z")
	if err != nil {
		return nil, err
	}
	read := r.asServer
	if kind == "journal" {
		read = r.run
	}
	text, err := read(plainTail(kind, source)...)
	if err != nil {
		return nil, err
	}
	return historyOf(text, zone)
}

func historyOf(text, zone string) (*History, error) {
	at, err := time.Parse("-0700", strings.TrimSpace(zone))
	if err != nil {
		return nil, errors.New("the host does not report its time zone")
	}
	cut := len(text) >= tailBytes || strings.Count(text, "\n") >= tailLines
	return &History{Text: text, Zone: at.Location(), Truncated: cut}, nil
}

// The size of a log tail: bytes for a file, lines for the journal.
const (
	tailBytes = 900000
	tailLines = 6000
)

// shellless remembers the hosts that refused to run a shell.
var shellless sync.Map

func plainTail(kind, source string) []string {
	if kind == "journal" {
		return []string{"journalctl", "--no-pager", "-o", "cat", "-n", strconv.Itoa(tailLines), "-u", source}
	}
	return []string{"tail", "-c", strconv.Itoa(tailBytes), source}
}

// logSource returns the file or the unit's journal that the server logs to.
func (r *Reader) logSource() (kind, source string, err error) {
	file := r.facts.LogError
	if file == "" || !path.IsAbs(file) && file != "stderr" && r.facts.DataDir == "" {
		options := r.options()
		dir := r.dataDir(options)
		if file == "" && options.Known() {
			file = r.errorLogOf(options.Value.Values)
		}
		r.facts.DataDir = dir.Value.Path
	}
	if file == "" || file == "stderr" || r.isOutput(file) {
		if unit := r.journalUnit(); unit != "" {
			return "journal", unit, nil
		}
		return "", "", errors.New("the server type is not known")
	}
	if !path.IsAbs(file) {
		file = path.Join(r.facts.DataDir, file)
	}
	if file = cleanPath(file); file == "" {
		return "", "", errors.New("the name of the error log is not a path")
	}
	return "file", file, nil
}

// isOutput reports whether a container's log file is its own output, as in Bitnami's image. Reading that would never end.
func (r *Reader) isOutput(file string) bool {
	if !r.transport.InContainer() || !path.IsAbs(file) {
		return false
	}
	target, _ := r.run("readlink", file)
	return slices.ContainsFunc([]string{file, target}, func(name string) bool {
		return strings.HasPrefix(name, "/dev/") || strings.HasPrefix(name, "/proc/")
	})
}

// journalUnit returns the unit whose journal has the server's output, or "" if it is unknown.
// journalctl knows no aliases, so systemd is asked for the name.
func (r *Reader) journalUnit() string {
	var s UnitState
	if r.facts.Unit == "" && UnitNames[r.facts.Flavour] != nil && r.fatalErr() == nil && !r.transport.InContainer() {
		s, _ = r.UnitState(false) // then it is the usual one
	}
	return cmp.Or(r.facts.Unit, s.Name, DefaultUnit(r.facts.Flavour))
}
