package errorlog

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// message is a line that tells of an event.
type message struct {
	words   string // at least four bytes
	read    func(*reader)
	repeats bool // a server may write it thousands of times, and the first few are enough
}

// messages are in the order in which they win, if a line has the words of several.
var messages = []message{
	{words: " as process ", read: (*reader).started},
	{words: "Entrypoint script for ", read: (*reader).entered},
	{words: "** Starting MariaDB setup", read: (*reader).entered},
	{words: `"msg":"Starting init"`, read: (*reader).entered}, // mariadb-operator's init container
	{words: "FULL_PXC_CLUSTER_CRASH", read: (*reader).entered},
	{words: "Recovered position", read: (*reader).recovered},
	{words: "Loading provider ", read: (*reader).loading},
	{words: "wsrep_load(): loading provider library", read: (*reader).loadingLibrary},
	{words: "Setting GCS initial position to ", read: positioned(Positioned)},
	{words: "Setting initial position to ", read: positioned(Positioned)}, // Galera 3
	{words: ") listening at ", read: (*reader).listens},
	{words: "gcomm: bootstrapping new group", read: plain(Founding)},
	{words: "Local state: ", read: positioned(Behind)},
	{words: "Shifting ", read: (*reader).shifted},
	{words: "Synchronized with group", read: (*reader).synced},
	{words: ": ready for connections", read: (*reader).ready},

	{words: "View:", read: (*reader).beginView},
	{words: "Recovered view from SST:", read: (*reader).beginViewFromSST},
	{words: "view_id(PRIM,", read: (*reader).beginGcommView},
	{words: "view_id(NON_PRIM,", read: (*reader).beginGcommView},
	{words: "New COMPONENT: ", read: (*reader).component},
	{words: "got state msg: ", read: (*reader).stateMessage},
	{words: "New cluster view: ", read: (*reader).galera3View},
	{words: "nonlive peers: ", read: (*reader).linkLost},
	{words: "), attempt 0", read: (*reader).linkLost},
	{words: " timed out, no messages seen", read: (*reader).timedOut, repeats: true},
	{words: "relay requesting off", read: (*reader).relayEnded},
	{words: ") connection established to ", read: (*reader).linkMade},
	{words: "suspecting node: ", read: (*reader).suspected, repeats: true},

	{words: "impossible to select State Transfer donor", read: func(*reader) {}, repeats: true},
	{words: "'. Selected ", read: (*reader).requested},
	{words: "State transfer to ", read: (*reader).sent},
	{words: "cannot be performed on a running server", read: func(p *reader) { p.current().onlyIST = true }},
	{words: "IST receiver addr using ", read: (*reader).offersAddress, repeats: true},
	{words: "Will never receive state", read: (*reader).donorFailed},
	{words: "Preparing the backup at", read: func(p *reader) { p.preparing = true }},
	{words: "Moving the backup to", read: func(p *reader) { p.preparing = false }},
	{words: "Cleanup after exit with status:", read: (*reader).scriptExited},
	{words: "exit codes: 143", read: signals(model.CauseSSTEnded)},
	{words: "Parent mysqld process", read: signals(model.CauseSSTKilled)},
	{words: "SST received: ", read: positioned(ReceivedSST)},
	{words: "SST complete, seqno: ", read: (*reader).completedSST},
	{words: "Receiving IST: ", read: (*reader).receivingIST},
	{words: "IST received: ", read: positioned(ReceivedIST)},

	{words: "initiates vote on ", read: positioned(Voted)},
	{words: "Reversing history: ", read: fatal(Reversed)},
	{words: "aborting due to conflicting prims", read: fatal(Conflict)},
	{words: "Inconsistent by consensus", read: plain(Outvoted)},
	{words: "inconsistent with group. Leaving cluster", read: plain(Outvoted)},

	{words: "Stopping MariaDB", read: (*reader).unitStops},
	{words: "Stopping Percona XtraDB", read: (*reader).unitStops},
	{words: "ontrol process exited", read: (*reader).commandFailed},
	{words: "Normal shutdown", read: (*reader).stopping},
	{words: "Received SHUTDOWN from", read: (*reader).stopping},
	{words: "Received shutdown signal", read: (*reader).stopping},
	{words: ": Shutdown complete", read: (*reader).stopped},
	{words: "Aborting", read: (*reader).aborting},
	{words: "Need to abort", read: ends(Aborted, EndAborted)},
	{words: ": Terminated.", read: ends(Aborted, EndAborted)},
	{words: " got signal ", read: ends(Crashed, EndCrashed)},
	{words: "Main process exited, code=", read: (*reader).exited},
}

func plain(kind Kind) func(*reader) {
	return func(p *reader) { p.tell(Event{Kind: kind}) }
}

func positioned(kind Kind) func(*reader) {
	return func(p *reader) {
		if kind != Voted {
			p.current().joining()
		}
		p.tell(Event{Kind: kind, Position: positionIn(p.line.Text)})
	}
}

const uuidLength = 36

// positionIn returns the first UUID:SEQNO in a text.
func positionIn(text string) history.Position {
	for colon := uuidLength; colon < len(text); colon++ {
		if text[colon] != ':' || !isUUID(text[colon-uuidLength:colon]) {
			continue
		}
		if seqno, ok := numberAt(text[colon+1:]); ok {
			return history.Position{UUID: strings.Clone(text[colon-uuidLength : colon]), Seqno: seqno}
		}
	}
	return history.Position{Seqno: -1}
}

func isUUID(text string) bool {
	return len(text) == uuidLength && text[8] == '-' && text[23] == '-' && isHex(text)
}

func isHex(text string) bool { return strings.Trim(text, "0123456789abcdef-") == "" }

// numberAt returns the number at the front of a text.
func numberAt(text string) (n int64, ok bool) {
	rest := strings.TrimLeft(strings.TrimPrefix(text, "-"), "0123456789")
	n, err := strconv.ParseInt(text[:len(text)-len(rest)], 10, 64)
	return n, err == nil
}

// numberAfter returns the number that follows the words, or -1.
func numberAfter(text, words string) int64 {
	_, rest, _ := strings.Cut(text, words)
	if n, ok := numberAt(rest); ok {
		return n
	}
	return -1
}

// wordAfter returns the word that follows the words, or "".
func wordAfter(text, words string) string {
	_, rest, _ := strings.Cut(text, words)
	return clean(firstWord(rest))
}

func (p *reader) shifted() {
	state, seqno := wordAfter(p.line.Text, " -> "), numberAfter(p.line.Text, "(TO: ")
	if state == "" {
		return
	}
	p.tell(Event{Kind: Shifted, State: state, Position: history.Position{Seqno: seqno}})
	switch state {
	case "SYNCED":
		p.synced()
	case "DONOR/DESYNCED":
		p.current().synced = true // wsrep_desync in an option file keeps a node from ever being Synced
	case "JOINER":
		p.current().joining()
		p.current().Donor = p.current().lastDonor
	}
}

// suspected leaves out what a node that is leaving says about all others.
func (p *reader) suspected() {
	if !strings.Contains(p.line.Text, "LEAVING") {
		p.tell(Event{Kind: Suspected})
	}
}

var (
	requestForm = regexp.MustCompile(`(\d+)\.\d+ \((.*)\) requested state transfer from .*Selected (\d+)\.\d+ \((.*)\)\(`)
	sentForm    = regexp.MustCompile(`(\d+)\.\d+ \((.*)\): State transfer to (-?\d+)\.-?\d+ \((.*)\) (complete|failed)`)
)

func party(index, name string) history.Party {
	i, _ := strconv.Atoi(index)
	if i < 0 {
		return history.Party{Index: -1} // it has left the group
	}
	return history.Party{Index: i, Name: cleanName(name)}
}

func (p *reader) requested() {
	if m := requestForm.FindStringSubmatch(p.line.Text); m != nil {
		t := &history.Transfer{Joiner: party(m[1], m[2]), Donor: party(m[3], m[4])}
		p.current().lastDonor = t.Donor.Name
		p.tell(Event{Kind: Requested, Transfer: t})
	}
}

func (p *reader) sent() {
	m := sentForm.FindStringSubmatch(p.line.Text)
	if m == nil {
		return
	}
	kind := Transferred
	if m[5] == "failed" {
		kind = TransferFailed
		r := p.current()
		r.lastDonor = cleanName(m[2])
		r.heardFailure = r.heardFailure || r.lastDonor == r.Donor
		r.refusedSST = r.onlyIST && strings.Contains(p.line.Text, "Operation canceled")
	}
	p.tell(Event{Kind: kind, Transfer: &history.Transfer{Joiner: party(m[3], m[4]), Donor: party(m[1], m[2])}})
}

// offersAddress notes what a host's own name often resolves to. It is no clue yet: nodes may share a host.
func (p *reader) offersAddress() {
	if containsAny(p.line.Text, []string{"//127.0.0.1:", "//127.0.1.1:", "//localhost:", "//[::1]:"}) {
		p.current().loopback = cleanLine(p.line)
	}
}

// donorFailed reads a line that only a joiner writes, whether or not its request is in the log.
func (p *reader) donorFailed() {
	r := p.current()
	r.joining()
	r.Donor = cmp.Or(r.Donor, r.lastDonor)
	if r.refusedSST {
		p.cause = CauseByID(model.CauseAwayTooLong)
	}
	if r.loopback.Text != "" {
		r.Clues = withClue(r.Clues, Clue{r.loopback, CauseByID(causeLoopback)})
	}
	ends(Aborted, EndAborted)(p)
}

// receivingIST reads "5 writesets, seqnos 101-105". Galera 3 writes 100-105 for the same.
func (p *reader) receivingIST() {
	text := p.line.Text
	count, first := numberAfter(text, "IST: "), numberAfter(text, "seqnos ")
	last := numberAfter(text, "seqnos "+strconv.FormatInt(first, 10)+"-")
	has := first - 1
	if last-first == count {
		has = first
	}
	if has >= 0 {
		p.tell(Event{Kind: ReceivingIST, Position: history.Position{Seqno: has}})
	}
}
