package actions

// NodeAction describes an action available on nodes.
type NodeAction struct{ ID, Name, About string }

// NodeChoice is a menu entry for an action on a node in its current state.
type NodeChoice struct {
	ID, Name, About string
	Section         string // menu heading
	Current         string // current value of what it changes; "" if none or unknown
	Level           Level  // already raised for production
	Refused         string // why it is refused; "" if allowed
	CertainRefusal  string // the reason, if a check failed and is not merely unproven
	NeedsValue      bool   // the user must type a value first
	OnHost          bool   // it runs on the node's host
	AllHosts        bool   // planning needs the hosts of all nodes
}
