package splitbrain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/repair"
)

// View is the membership of a Primary Component, as logged. With Galera 4 it is an event in the total order and has its
// own seqno; with Galera 3 it has that of the last write-set before it.
type View struct {
	At      time.Time
	History string
	Seqno   int64
	Members []string // gcomm UUIDs, sorted; Galera 3 logs only their beginnings
	Names   []string // wsrep_node_name of each, sorted
	Own     bool     // the node is a member; otherwise an IST replayed the view

	number int64 // Galera 3's count of views; 0 with Galera 4
}

func (v *View) same(o *View) bool {
	unlisted := len(v.Members) == 0 || len(o.Members) == 0
	return v.Seqno == o.Seqno && v.History == o.History && v.number == o.number && (unlisted || slices.Equal(v.Members, o.Members))
}

// hasSeqno reports whether the view is itself the first event that it orders.
func (v *View) hasSeqno() bool { return v == nil || v.number == 0 }

// isAt reports whether the event with that seqno is the view itself, and no write-set.
func (v *View) isAt(seqno int64) bool { return v.hasSeqno() && v.Seqno == seqno }

// first returns the first seqno that the view orders.
func (v *View) first() int64 {
	if v.hasSeqno() {
		return v.Seqno
	}
	return v.Seqno + 1
}

// founds reports whether the node starts a history in the view, alone.
func (v *View) founds() bool { return v.Own && v.first() == 1 && len(v.Members) == 1 }

// kind is the type of a log entry.
type kind uint8

const (
	kindStart       kind = iota // the server started
	kindView                    // it entered or replayed a Primary view
	kindZeroUUID                // it is Primary without a state UUID
	kindLeft                    // it left the Primary Component at pos
	kindIST                     // an IST delivers what follows pos
	kindSST                     // an SST replaced its data with the donor's at pos
	kindReversed                // it aborted because the group is behind it: Reversing history
	kindConflict                // it left because two Primary Components met
	kindOutvoted                // the group voted it out
	kindFailedWrite             // it could not apply a write-set

	kindLoaded       // the server was given pos as the position of its data
	kindStopped      // it has shut down in order
	kindUnreplicated // it accepts clients without Galera
	kindDamaged      // it cannot read some of its data
	kindSurvived     // it has started in spite of that
)

// entry is a logged event that concerns the node's data.
type entry struct {
	at     time.Time
	kind   kind
	pos    Position
	view   *View
	asked  requests // so far; for SST and IST
	text   string   // the log line; for exits and damage
	tables []string // of a write-set that failed
}

// Position is a state UUID and a seqno; a negative seqno is unknown.
type Position struct {
	History string
	Seqno   int64
}

func (p Position) known() bool { return errorlog.Position(p).Known() }

// parser picks from the events of a log those that concern the node's data.
type parser struct {
	badIndexes []string // the lines that have named an index file
	badTable   string   // the last line since the start that has shown damage which can be repaired

	at      time.Time
	entries []entry

	recovered *View    // the view recovered from the last SST
	local     Position // before a state transfer
	joining   bool     // it waits for one
	plain     bool     // the server has started, and not loaded Galera so far
	promised  *View    // Galera 3 logs the view of a joiner before the transfer that takes it there
	requests  requests
	uuids     map[string]bool // the gcomm UUIDs that the node has had
	initial   Position        // at the last server start
	name      string          // the node's name in its views
	uid       string          // of the server
}

func parse(events []errorlog.Event) *parser {
	p := &parser{uuids: map[string]bool{}, local: Position{Seqno: -1}, initial: Position{Seqno: -1}}
	for i := range events {
		p.at = events[i].At
		p.event(&events[i])
	}
	return p
}

// exits are logged by nodes that leave the group on their own.
var exits = map[errorlog.Kind]kind{errorlog.Reversed: kindReversed, errorlog.Conflict: kindConflict, errorlog.Outvoted: kindOutvoted}

func (p *parser) event(e *errorlog.Event) {
	at := Position(e.Position)
	p.stateOfData(e)
	if tables := e.FailedTables(); tables != nil {
		p.add(entry{kind: kindFailedWrite, tables: tables})
	}
	switch e.Kind {
	case errorlog.Started:
		p.started(e.Server)
	case errorlog.Loaded:
		p.initial = at
	case errorlog.Positioned:
		p.local = at
		p.add(entry{kind: kindStart, pos: at})
	case errorlog.Behind:
		p.local, p.joining = at, true
	case errorlog.Requested:
		p.requests.add(e.Transfer)
	case errorlog.Shifted:
		p.shifted(e.State, at.Seqno)
	case errorlog.ReceivedSST:
		// The SST scripts also run for an IST, which leaves the position unchanged.
		if at.known() && at != p.local {
			p.add(entry{kind: kindSST, pos: at, view: p.recovered, asked: p.requests})
		}
	case errorlog.ReceivingIST:
		p.add(entry{kind: kindIST, pos: at, asked: p.requests})
	case errorlog.Viewed:
		p.view(e.View)
	default:
		if k, left := exits[e.Kind]; left {
			p.add(entry{kind: k, text: e.At.UTC().Format(time.DateTime) + " UTC " + e.Text})
		}
	}
}

// stateOfData adds the entries for Log.trackData.
func (p *parser) stateOfData(e *errorlog.Event) {
	switch e.Kind {
	case errorlog.Started:
		p.plain, p.badTable = true, ""
		p.add(entry{kind: kindLoaded, pos: Position{Seqno: -1}})
	case errorlog.Loaded:
		p.plain = false
		p.add(entry{kind: kindLoaded, pos: Position(e.Position)})
	case errorlog.Positioned, errorlog.Shifted, errorlog.Viewed:
		p.plain = false
	case errorlog.Stopped:
		p.add(entry{kind: kindStopped})
	case errorlog.Ready:
		if p.plain {
			p.add(entry{kind: kindUnreplicated})
		}
		if p.badTable != "" { // it has not kept the server from starting, so it is the damage of a running node
			p.add(entry{kind: kindSurvived, text: p.badTable})
		}
	}
	p.damage(e)
}

func (p *parser) damage(e *errorlog.Event) {
	if repair.For(e.Text) != "" {
		p.badIndexes = lists.AppendNew(p.badIndexes, e.Text)
	}
	if !e.ShowsDamage() {
		return
	}
	proof := e.Text
	if i := slices.IndexFunc(p.badIndexes, func(line string) bool { return repair.Echoes(proof, line) }); i >= 0 {
		proof = p.badIndexes[i]
	}
	if repair.For(proof) != "" {
		p.badTable = proof
	}
	p.add(entry{kind: kindDamaged, text: proof})
}

func (p *parser) started(s *errorlog.Server) {
	p.local, p.recovered, p.requests = Position{Seqno: -1}, nil, requests{}
	p.joining, p.promised = false, nil
	if s.UID != "" {
		p.uid = s.UID
	}
	p.add(entry{kind: kindStart, pos: Position{Seqno: -1}})
}

func (p *parser) shifted(state string, seqno int64) {
	switch state {
	case "JOINER":
		p.requests.granted(seqno)
	case "JOINED", "SYNCED":
		if v := p.promised; v != nil {
			p.add(entry{kind: kindView, view: v})
		}
		p.joining, p.promised = false, nil
	}
}

func (p *parser) view(logged *errorlog.View) {
	v := &View{At: p.at, History: logged.History, Seqno: logged.Seqno, Own: logged.Own >= 0, number: logged.Number}
	for _, m := range logged.Members {
		if m.UUID != "" {
			v.Members, v.Names = append(v.Members, m.UUID), append(v.Names, m.Name)
		}
	}
	if v.Own && logged.Own < len(v.Members) {
		p.uuids[v.Members[logged.Own]] = true
		p.name = cmp.Or(v.Names[logged.Own], p.name)
		if logged.Primary || logged.FromSST {
			p.requests.identifyDonor(v, logged.Own)
		}
	}
	slices.Sort(v.Members)
	slices.Sort(v.Names)
	p.addView(v, logged)
}

func (p *parser) addView(v *View, logged *errorlog.View) {
	at := Position{v.History, v.Seqno}
	switch {
	case logged.FromSST:
		p.recovered = v
	case !logged.Primary && p.joining && !v.hasSeqno():
		p.promised = nil // the position is the group's, which it never reached
	case !logged.Primary:
		p.add(entry{kind: kindLeft, pos: at})
	case p.joining && !v.hasSeqno():
		p.promised = v
	case at.known() && logged.Size > 0:
		p.add(entry{kind: kindView, pos: at, view: v})
	case v.Own && strings.Trim(at.History, "0-") == "":
		p.add(entry{kind: kindZeroUUID, view: v})
	}
}

func (p *parser) add(e entry) {
	e.at = p.at
	p.entries = append(p.entries, e)
}
