package host

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// Follower reads what is added to a server's log. It asks for a short end of the log and finds its place there by the text
// that it has already, which works alike for files, the journal and containers, needs no shell, and leaves nothing running on
// the host. It is not safe for concurrent use.
type Follower struct {
	Source string // the file, or whose output it is
	Zone   *time.Location

	tail    func(ctx context.Context, size int) (*transport.Output, error)
	sizes   []int // what tail is asked for, ascending
	byLines bool  // sizes count lines, not bytes
	begun   bool
	seen    string // the end of the log at the last read
	rest    string // an unfinished last line
}

// The sizes of the ends that are asked for. The sudoers rules name them.
var (
	followBytes = []int{2048, 16384, 131072, tailBytes}
	followLines = []int{10, 100, 1000, tailLines}
)

// emptyJournal is what journalctl prints in place of no lines.
const emptyJournal = "-- No entries --\n"

// Break says why new lines do not follow on the earlier ones.
type Break uint8

// The breaks.
const (
	Unbroken Break = iota
	Skipped        // there is more before them than one read takes
	Replaced       // the log begins anew: it was rotated or emptied
)

// Growth is what a log has gained.
type Growth struct {
	Text  string // whole lines, not sanitised
	Break Break
	Cost  int // bytes that were transferred to find it
}

// Follow finds the log of a node's server. It reads none of it yet.
func Follow(ctx context.Context, w transport.Transport, name string, facts Facts) (*Follower, error) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	kind, source, err := r.logSource()
	f := &Follower{Source: source, Zone: time.UTC, sizes: followLines, byLines: true}
	contained := kind != "file" && w.InContainer()
	switch {
	case contained:
		f.Source, f.tail = "the container's output", w.ContainerTail(name)
	case err != nil:
		return nil, err
	case kind == "journal":
		f.Source = "the journal of " + source
		f.tail = func(ctx context.Context, lines int) (*transport.Output, error) {
			c := transport.Reading("journalctl", "--no-pager", "-o", "cat", "-n", strconv.Itoa(lines), "-u", source)
			return w.Run(ctx, name, c)
		}
	default:
		f.sizes, f.byLines = followBytes, false
		f.tail = func(ctx context.Context, bytes int) (*transport.Output, error) {
			return w.Run(ctx, name, transport.ReadingAs(facts.Account(), "tail", "-c", strconv.Itoa(bytes), source))
		}
	}
	zone, err := r.run("date", "+%z")
	if err != nil && !contained { // a stopped container runs no commands, but still has a log
		return nil, err
	}
	if told, err := historyOf("", zone); err == nil {
		f.Zone = told.Zone
	}
	return f, nil
}

// TryFollow runs each command that only following a log needs, to see which of them the host refuses.
func TryFollow(ctx context.Context, w transport.Transport, name string, facts Facts) error {
	f, err := Follow(ctx, w, name, facts)
	if err != nil {
		return err
	}
	for _, size := range f.sizes[:len(f.sizes)-1] {
		_, refusal := f.tail(ctx, size)
		err = errors.Join(err, refusal)
	}
	return err
}

// Next returns the end of the log at first, and then what has been added. After an error it can be called again.
func (f *Follower) Next(ctx context.Context) (Growth, error) {
	sizes := f.sizes
	if !f.begun {
		sizes = slices.Clone(sizes)
		slices.Reverse(sizes)
	}
	var end string
	cost, read := 0, false
	for _, size := range sizes {
		out, err := f.tail(ctx, size)
		if err != nil {
			return Growth{}, err
		}
		cost += len(out.Stdout)
		if out.Truncated { // the newest lines are missing
			continue
		}
		end, read = string(out.Stdout), true
		if end == emptyJournal {
			end = ""
		}
		whole := f.isWhole(end, size)
		added, found := addedTo(f.seen, end)
		switch {
		case found:
			return f.take(end, added, Unbroken, cost), nil
		case whole && f.seen == "":
			return f.take(end, end, Unbroken, cost), nil
		case whole:
			return f.take(end, end, Replaced, cost), nil
		case !f.begun:
			return f.skipTo(end, cost), nil
		}
	}
	if !read {
		return Growth{}, errors.New("the lines of the log are too long to be read")
	}
	return f.skipTo(end, cost), nil
}

// isWhole reports whether an end is shorter than what was asked for, and so the whole log.
func (f *Follower) isWhole(end string, size int) bool {
	if f.byLines {
		return strings.Count(end, "\n") < size
	}
	return len(end) < size
}

// skipTo goes on with an end that does not reach back to what was seen.
func (f *Follower) skipTo(end string, cost int) Growth {
	added := end
	if !f.byLines {
		_, added, _ = strings.Cut(end, "\n") // it begins in the middle of a line
	}
	return f.take(end, added, Skipped, cost)
}

// take remembers the end of the log, and returns the lines that are complete.
func (f *Follower) take(end, added string, why Break, cost int) Growth {
	if why != Unbroken {
		f.rest = ""
	}
	text := f.rest + added
	complete := strings.LastIndexByte(text, '\n') + 1
	if len(text)-complete > tailBytes { // a line without an end must not fill the memory
		text, complete = text+"\n", len(text)+1
	}
	f.begun, f.seen, f.rest = true, end, strings.Clone(text[complete:])
	return Growth{Text: text[:complete], Break: why, Cost: cost}
}

// anchorBytes is how much of the old text a new end must repeat. It spans more than a short line, and so a time stamp.
const anchorBytes = 256

// addedTo returns what a later end of a log has beyond an earlier one. All that they share must agree: two crash reports end
// in the same words.
func addedTo(before, now string) (added string, found bool) {
	if before == "" {
		return "", false
	}
	if before == now {
		return "", true
	}
	anchor := before[max(0, len(before)-anchorBytes):]
	for limit := len(now); ; {
		at := strings.LastIndex(now[:limit], anchor)
		if at < 0 {
			return "", false
		}
		shared := now[:at+len(anchor)]
		if strings.HasSuffix(before, shared) || strings.HasSuffix(shared, before) {
			return now[len(shared):], true
		}
		limit = len(shared) - 1
	}
}
