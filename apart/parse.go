package apart

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// View is the membership of a Primary Component, as logged. It is an event in the total order and has its own seqno.
type View struct {
	At      time.Time
	History string
	Seqno   int64
	Members []string // gcomm UUIDs, sorted
	Names   []string // wsrep_node_name of each, sorted
	Own     bool     // the node is a member; otherwise an IST replayed the view
}

func (v *View) same(o *View) bool {
	return v.Seqno == o.Seqno && v.History == o.History && slices.Equal(v.Members, o.Members)
}

// kind is the type of a log entry.
type kind uint8

const (
	kindStart    kind = iota // the server started
	kindView                 // it entered or replayed a Primary view
	kindZeroUUID             // it is Primary without a state UUID
	kindLeft                 // it left the Primary Component at pos
	kindIST                  // an IST delivers what follows pos
	kindSST                  // an SST replaced its data with the donor's at pos
	kindReversed             // it aborted because the group is behind it: Reversing history
	kindConflict             // it left because two Primary Components met
	kindOutvoted             // the group voted it out
)

// entry is a logged event that concerns the node's data.
type entry struct {
	at    time.Time
	kind  kind
	pos   Position
	view  *View
	asked requests // so far; for SST and IST
	text  string   // the log line; for exits
}

// Position is a state UUID and a seqno; a negative seqno is unknown.
type Position struct {
	History string
	Seqno   int64
}

func (p Position) known() bool { return strings.Trim(p.History, "0-") != "" && p.Seqno >= 0 }

var (
	stampForm    = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[ T]+(\d{1,2}:\d\d:\d\d)(?:\.\d+)?(Z?)`)
	prefixForm   = regexp.MustCompile(`^[^\[\]]{1,120}\[\d+\]: `) // of syslog and the journal
	positionForm = regexp.MustCompile(`([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(-?\d{1,19})`)
	memberForm   = regexp.MustCompile(`^\s+\d+: ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}), (.*)$`)
)

func positionIn(text string) Position {
	m := positionForm.FindStringSubmatch(text)
	if m == nil {
		return Position{Seqno: -1}
	}
	n, err := strconv.ParseInt(m[2], 10, 64)
	if err != nil {
		n = -1
	}
	return Position{m[1], n}
}

type parser struct {
	zone    *time.Location
	at      time.Time
	entries []entry

	block     *viewBlock // the view being parsed
	recovered *View      // the view recovered from the last SST
	local     Position   // before a state transfer
	requests  requests
	uuids     map[string]bool // the gcomm UUIDs that the node has had
	initial   Position        // at the last server start
	name      string          // the node's name in its views
	uid       string          // of the server
}

// viewBlock is a view that is logged over several lines.
type viewBlock struct {
	view    View
	ownRow  int // index of the node in view.Members, if view.Own
	primary bool
	fromSST bool // logged as "Recovered view from SST"
	own     int
	left    int // lines still allowed
}

// parse parses an error log; zone applies to timestamps without one.
func parse(text string, zone *time.Location) *parser {
	p := &parser{zone: zone, uuids: map[string]bool{}, local: Position{Seqno: -1}, initial: Position{Seqno: -1}}
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if cut := prefixForm.FindString(line); cut != "" && !stampForm.MatchString(line) {
			line = line[len(cut):]
		}
		p.line(line)
	}
	p.endView()
	return p
}

func (p *parser) line(line string) {
	stamped := p.stamp(line)
	switch {
	case line == "View:":
		p.endView()
		p.block = &viewBlock{own: -1, left: maxViewLines}
		return
	case stamped && strings.Contains(line, "Recovered view from SST:"):
		p.endView()
		p.block = &viewBlock{own: -1, left: maxViewLines, fromSST: true}
		return
	case p.block != nil && !stamped && p.block.left > 0:
		p.block.line(line)
		return
	}
	p.endView()
	p.message(line)
}

// maxViewLines keeps a truncated view from swallowing the rest of the log.
const maxViewLines = 300

func (p *parser) stamp(line string) bool {
	at, _, ok := CutTimestamp(line, p.zone)
	if !at.IsZero() {
		p.at = at
	}
	return ok
}

// CutTimestamp splits an error log line into its timestamp and the rest; zone is the host's time zone. A line without a
// timestamp continues the previous one.
func CutTimestamp(line string, zone *time.Location) (at time.Time, rest string, ok bool) {
	m := stampForm.FindStringSubmatch(line)
	if m == nil {
		return at, line, false
	}
	if m[3] != "" {
		zone = time.UTC
	}
	at, _ = time.ParseInLocation("2006-01-02 15:04:05", m[1]+" "+m[2], zone)
	return at, line[len(m[0]):], true
}

func (b *viewBlock) line(line string) {
	b.left--
	if m := memberForm.FindStringSubmatch(line); m != nil {
		if strings.HasPrefix(strings.TrimSpace(line), strconv.Itoa(b.own)+": ") {
			b.view.Own, b.ownRow = true, len(b.view.Members)
		}
		b.view.Names = append(b.view.Names, model.Printable(m[2], 64))
		b.view.Members = append(b.view.Members, m[1])
		return
	}
	key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
	switch key {
	case "id":
		at := positionIn(value)
		b.view.History, b.view.Seqno = at.History, at.Seqno
	case "status":
		b.primary = value == "primary"
	case "own_index":
		if n, err := strconv.Atoi(value); err == nil {
			b.own = n
		}
	}
}

// endView completes the view being parsed, if any.
func (p *parser) endView() {
	b := p.block
	if p.block = nil; b == nil || b.view.History == "" {
		return
	}
	v := &b.view
	if v.At = p.at; v.Own {
		p.name, p.uuids[v.Members[b.ownRow]] = v.Names[b.ownRow], true
		if b.primary || b.fromSST {
			p.requests.identifyDonor(v, b.ownRow)
		}
	}
	slices.Sort(v.Members)
	slices.Sort(v.Names)
	at := Position{v.History, v.Seqno}
	switch {
	case b.fromSST:
		p.recovered = v
	case b.primary && at.known() && len(v.Members) > 0:
		p.add(entry{kind: kindView, pos: at, view: v})
	case b.primary && v.Own && strings.Trim(at.History, "0-") == "":
		p.add(entry{kind: kindZeroUUID, view: v})
	case !b.primary:
		p.add(entry{kind: kindLeft, pos: at})
	}
}

func (p *parser) add(e entry) {
	e.at = p.at
	p.entries = append(p.entries, e)
}

// lineParsers handle single-line messages; the first match wins.
var lineParsers = []struct {
	words string
	read  func(*parser, string)
}{
	{" as process ", (*parser).startup},
	{"Loading provider ", func(p *parser, line string) { p.initial = positionIn(line) }},
	{"Setting GCS initial position to ", func(p *parser, line string) {
		p.local = positionIn(line)
		p.add(entry{kind: kindStart, pos: p.local})
	}},
	{"Local state: ", func(p *parser, line string) { p.local = positionIn(line) }},
	{"requested state transfer from", func(p *parser, line string) { p.requests.add(line) }},
	{"Shifting PRIMARY -> JOINER", func(p *parser, line string) { p.requests.granted(line) }},
	{"SST received: ", func(p *parser, line string) {
		// The SST scripts also run for an IST, which leaves the position unchanged.
		if at := positionIn(line); at.known() && at != p.local {
			p.add(entry{kind: kindSST, pos: at, view: p.recovered, asked: p.requests})
		}
	}},
	{"Receiving IST: ", (*parser).ist},
}

func (p *parser) message(line string) {
	for _, phrase := range lineParsers {
		if strings.Contains(line, phrase.words) {
			phrase.read(p, line)
			return
		}
	}
	p.exit(line)
}

// startup parses the first line that a server logs.
func (p *parser) startup(line string) {
	if !strings.Contains(line, "] Starting M") && !strings.Contains(line, "starting as process") {
		return
	}
	p.local, p.recovered, p.requests = Position{Seqno: -1}, nil, requests{}
	if _, rest, ok := strings.Cut(line, " server_uid "); ok {
		p.uid, _, _ = strings.Cut(rest, " ")
	}
	p.add(entry{kind: kindStart, pos: Position{Seqno: -1}})
}

func (p *parser) ist(line string) {
	_, span, _ := strings.Cut(line, "seqnos ")
	first, _, _ := strings.Cut(span, "-")
	if n, err := strconv.ParseInt(first, 10, 64); err == nil && n > 0 {
		p.add(entry{kind: kindIST, pos: Position{Seqno: n - 1}, asked: p.requests})
	}
}

// exitMessages are logged by nodes that leave the group on their own.
var exitMessages = []struct {
	words string
	kind  kind
}{
	{"Reversing history: ", kindReversed},
	{"aborting due to conflicting prims", kindConflict},
	{"Inconsistent by consensus", kindOutvoted},
	{"inconsistent with group. Leaving cluster", kindOutvoted},
}

func (p *parser) exit(line string) {
	for _, e := range exitMessages {
		if strings.Contains(line, e.words) {
			p.add(entry{kind: e.kind, text: model.Printable(line, 300)})
			return
		}
	}
}
