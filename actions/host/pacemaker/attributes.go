package pacemaker

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// attributesIn returns the attributes of all nodes in crm_mon's XML.
func attributesIn(text string) map[attribute]string {
	_, text, _ = strings.Cut(text, "<node_attributes>")
	text, _, _ = strings.Cut(text, "</node_attributes>")
	out, node := map[attribute]string{}, ""
	for part := range strings.SplitSeq(text, "<") {
		switch t := tag(part); t.name() {
		case "node":
			node = t.value("name")
		case "attribute":
			out[attribute{node, t.value("name")}] = t.value("value")
		}
	}
	return out
}

// record returns what the galera agent has noted of a node, or nil. It removes the position when it starts the server.
func (s Status) record(member, primitive string) *model.ManagerRecord {
	noted := func(what string) string { return s.attributes[attribute{member, primitive + "-" + what}] }
	r := model.ManagerRecord{Safe: noted("safe-to-bootstrap") == "1", Chosen: noted("bootstrap") == "true"}
	if seqno := model.ParseNum(noted("last-committed")); seqno.Known {
		r.Seqno = model.N(max(seqno.V, -1))
	}
	if r == (model.ManagerRecord{}) {
		return nil
	}
	return &r
}
