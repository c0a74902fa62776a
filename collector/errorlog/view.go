package errorlog

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// maxViewLines keeps a view that was cut off from swallowing the rest of the log.
const maxViewLines = 300

// viewBlock is a view that is logged over several lines: Galera 4's, or the list of gcomm.
type viewBlock struct {
	first Line
	view  *history.Membership // nil for gcomm's
	left  int                 // lines still allowed
	size  int                 // as the view announces it
}

// gcommView gathers what the provider logs before a view. Galera 3 names the members nowhere else.
type gcommView struct {
	members []history.Member
	own     int
}

func (p *reader) beginView() {
	if strings.TrimSpace(p.line.Text) == "View:" {
		p.block = &viewBlock{first: p.line, view: &history.Membership{Own: -1}, left: maxViewLines}
	}
}

func (p *reader) beginViewFromSST() {
	p.block = &viewBlock{first: p.line, view: &history.Membership{Own: -1, FromSST: true}, left: maxViewLines}
}

func (p *reader) beginGcommView() {
	p.group = gcommView{own: -1}
	p.block = &viewBlock{first: p.line, left: maxViewLines}
}

// continuesView takes a line if it belongs to the view being read. Another thread's line may come in between.
func (p *reader) continuesView(l Line) bool {
	b := p.block
	if b == nil {
		return false
	}
	b.left--
	text := strings.TrimSpace(l.Text)
	taken := !l.Stamped && b.left > 0
	switch {
	case !taken:
	case b.view == nil:
		taken = p.group.add(text)
	default:
		taken = b.add(text)
	}
	if !taken {
		p.endView()
	}
	return taken
}

// add takes a line of the list of members. The list of those that joined follows, and ends it.
func (g *gcommView) add(text string) bool {
	uuid, _, _ := strings.Cut(text, ",")
	if len(uuid) >= 8 && len(uuid) <= uuidLength && isHex(uuid) {
		// Releases differ in how much more they write.
		g.members = append(g.members, history.Member{UUID: strings.Clone(uuid[:8])})
		return true
	}
	return text == "memb {" || text == "}" || text == ""
}

func (b *viewBlock) add(text string) bool {
	v := b.view
	key, value, _ := strings.Cut(text, ":")
	value = strings.TrimSpace(value)
	switch key {
	case "id":
		v.Position = positionIn(value)
	case "status":
		v.Primary = value == "primary"
	case "own_index":
		v.Own = int(numberAfter(text, ": "))
	case "protocol_version", "capabilities", "final", "":
	default:
		uuid, name, _ := strings.Cut(value, ",")
		if !isUUID(uuid) {
			isHeading := strings.HasPrefix(key, "members(")
			if isHeading {
				b.size = int(numberAfter(key, "("))
			}
			return isHeading
		}
		v.Members = append(v.Members, history.Member{UUID: strings.Clone(uuid), Name: cleanName(name)})
	}
	return true
}

func cleanName(name string) string {
	return strings.Clone(model.Printable(strings.TrimSpace(name), 64))
}

// isCut reports whether a Primary view lacks members. What is left of it would look like another view.
func (b *viewBlock) isCut() bool {
	listed := len(b.view.Members)
	miscounted := b.size > 0 && listed != b.size
	return b.view.Primary && (listed == 0 || miscounted)
}

// endView completes the view being read, if any.
func (p *reader) endView() {
	b := p.block
	p.block = nil
	if b == nil || b.view == nil {
		return
	}
	if b.view.UUID == "" || b.isCut() {
		return
	}
	b.view.Size = len(b.view.Members)
	p.line, p.cause = b.first, nil
	p.tellView(b.view)
}

func (p *reader) tellView(v *history.Membership) {
	if v.Own >= v.Size {
		v.Own = -1
	}
	if v.Own >= 0 && v.Own < len(v.Members) {
		p.current().name(v.Members[v.Own].Name)
	}
	p.tell(Event{Kind: Viewed, View: v, Position: v.Position})
	p.run.takeView(v, p.line.At)
}

// component reads "New COMPONENT: primary = yes, bootstrap = no, my_idx = 2, memb_num = 3".
func (p *reader) component() {
	if r := p.current(); !r.Told {
		r.CutOff = strings.Contains(p.line.Text, "primary = no")
	}
	size := int(numberAfter(p.line.Text, "memb_num = "))
	if size != len(p.group.members) {
		p.group.members = make([]history.Member, min(max(size, 0), maxViewLines))
	}
	p.group.own = int(numberAfter(p.line.Text, "my_idx = "))
}

// stateMessage reads "STATE EXCHANGE: got state msg: UUID from 1 (db2)". A start that fails in its SST logs no view,
// and only here its name.
func (p *reader) stateMessage() {
	index := int(numberAfter(p.line.Text, " from "))
	_, name, _ := strings.Cut(p.line.Text, " (")
	if index < 0 || index >= len(p.group.members) {
		return
	}
	name = cleanName(strings.TrimSuffix(strings.TrimSpace(name), ")"))
	p.group.members[index].Name = name
	if index == p.group.own {
		p.current().name(name)
	}
}

// galera3View reads "New cluster view: global state: UUID:42, view# 3: Primary, number of nodes: 3, my index: 0, ...".
func (p *reader) galera3View() {
	text := p.line.Text
	v := &history.Membership{
		Position: positionIn(text),
		Primary:  strings.Contains(text, ": Primary,"),
		Size:     int(max(numberAfter(text, "number of nodes: "), 0)),
		Own:      int(numberAfter(text, "my index: ")),
		Number:   numberAfter(text, "view# "),
	}
	if v.Size == len(p.group.members) {
		v.Members = p.group.members
	}
	p.group = gcommView{own: -1}
	p.tellView(v)
}
