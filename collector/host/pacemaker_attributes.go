package host

import "github.com/galeratop/galeratop/model"

// record returns what the galera agent has noted of a node, or nil. It removes the position when it starts the server.
func (s PacemakerStatus) record(member, primitive string) *model.ManagerRecord {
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
