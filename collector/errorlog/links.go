package errorlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model/history"
)

// BrokenLink is a time in which a node had no connection to a member of its view.
type BrokenLink struct {
	Line                    // the first that says so
	Address  string         // of the peer: tcp://10.0.0.3:4567
	Peer     history.Member // as far as the log tells
	Until    time.Time      // zero while it lasts
	Timeouts int            // of attempts to connect
	Healed   bool           // it ended with a new connection, and not with the peer's membership
}

// mostBrokenLinks bounds those of a run; the latest are kept.
const mostBrokenLinks = 64

var (
	peerAddress = regexp.MustCompile(`(?:tcp|ssl)://[^\s)']+`)
	peerUUID    = regexp.MustCompile(`(?:to|peer|declaring) ([0-9a-f]{8})\b`)
)

// peers returns the addresses that the line names besides the node's own, and notes whose they are.
func (p *reader) peers() []string {
	own, text, found := strings.Cut(p.line.Text, "') ")
	if !found {
		own, text = "", own
	}
	addresses, r := peerAddress.FindAllString(clean(text), -1), p.current()
	m := peerUUID.FindStringSubmatch(text)
	if m == nil || m[1] == "00000000" || len(addresses) != 1 {
		return addresses
	}
	if strings.Contains(own, "("+m[1]) { // Galera 3 connects to its own address at each start, and lets that time out
		return nil
	}
	if r.uuids == nil || len(r.uuids) > mostBrokenLinks {
		r.uuids = map[string]string{}
	}
	r.uuids[addresses[0]] = strings.Clone(m[1])
	return addresses
}

// member returns the member of the last view at an address. ok is also true where the log begins after that view.
func (r *life) member(address string) (m history.Member, ok bool) {
	m.UUID = r.uuids[address]
	if r.members == nil {
		return m, !r.Whole
	}
	at := slices.IndexFunc(r.members, func(o history.Member) bool {
		return m.UUID != "" && strings.HasPrefix(o.UUID, m.UUID)
	})
	if at < 0 {
		return m, false
	}
	return r.members[at], true
}

func (r *life) brokenTo(address string) int {
	return slices.IndexFunc(r.Links, func(l BrokenLink) bool { return l.Address == address && l.Until.IsZero() })
}

func (p *reader) linkLost() {
	for _, address := range p.peers() {
		r := p.run
		if peer, isMember := r.member(address); isMember && r.brokenTo(address) < 0 {
			r.Links = r.Links[max(len(r.Links)+1-mostBrokenLinks, 0):]
			line := cleanLine(p.line)
			line.Text, _, _ = strings.Cut(line.Text, ", socket stats")
			r.Links, r.last = append(r.Links, BrokenLink{Line: line, Address: address, Peer: peer}), cmp.Or(r.last, line)
		}
	}
}

func (p *reader) relayEnded() { p.relayOff = p.line.At }

// timedOut ignores an attempt to connect that began before the link came back.
func (p *reader) timedOut() {
	const attempt = 10 * time.Second
	justBack := !p.relayOff.IsZero() && p.line.At.Sub(p.relayOff).Abs() < attempt
	if justBack && strings.Contains(p.line.Text, "peer 00000000") {
		return
	}
	p.linkLost()
	for _, address := range p.peers() {
		if at := p.run.brokenTo(address); at >= 0 {
			p.run.Links[at].Timeouts++
		}
	}
}

func (p *reader) linkMade() {
	for _, address := range p.peers() {
		if at := p.run.brokenTo(address); at >= 0 {
			p.run.Links[at].Until, p.run.Links[at].Healed = p.line.At, true
		}
	}
}

// takeView ends the broken links to those who are no longer members: their absence is not the link's.
func (r *life) takeView(v *history.Membership, at time.Time) {
	r.members = append([]history.Member{}, v.Members...)
	for i := range r.Links {
		l := &r.Links[i]
		if _, isMember := r.member(l.Address); !isMember && l.Until.IsZero() {
			l.Until = at
		}
	}
}

// Unreached returns the addresses of the members to which a running server has had no connection since before a time,
// each with the line that says so.
func (h *Host) Unreached(before time.Time) (lines map[string]string) {
	run := h.LastRun()
	if run == nil || run.End != Unended {
		return nil
	}
	for _, l := range run.Links {
		if !l.Until.IsZero() || l.At.After(before) {
			continue
		}
		if lines == nil {
			lines = map[string]string{}
		}
		lines[l.Address] = l.Text
	}
	return lines
}
