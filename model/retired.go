package model

// Retired is a former member that is no longer part of the cluster.
type Retired struct {
	Node string // ID
	Name string
	// Noted is true if a note on the hosts says so. Otherwise it follows from the members' logs and address lists.
	Noted bool
}

// Why returns the evidence, as a clause.
func (r Retired) Why() string {
	if r.Noted {
		return "a note on the hosts says that it is retired"
	}
	return "the others went on without it, and no wsrep_cluster_address lists it"
}
