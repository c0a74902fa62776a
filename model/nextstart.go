package model

// NextStart is what a running server's host says of its next ordinary start. With neither field set, it would join.
type NextStart struct {
	Bootstraps string `json:"bootstraps,omitempty"` // why it would bootstrap a new cluster
	Unknown    string `json:"unknown,omitempty"`    // why that cannot be told
}

// Joins reports whether the next start is known not to bootstrap. s may be nil.
func (s *NextStart) Joins() bool { return s != nil && *s == NextStart{} }

// Assignment returns a setting with its origin, or the zero value if that was not read since the server started.
func (n *Node) Assignment(name string) Assignment {
	if n.Sample == nil || n.Sample.Slow.Settings == nil || n.Sample.Slow.Settings.At.Before(n.Restart) {
		return Assignment{}
	}
	return n.Sample.Slow.Settings.Rows[name]
}

// HasAgentPIDFile reports whether the server has the pid_file that Pacemaker's agent gives it on Red Hat and in OpenStack.
// Debian's agent uses the package's own.
func (s *Server) HasAgentPIDFile() bool { return s.PIDFile == "/var/run/mysql/mysqld.pid" }

// Describe names the manager, and says if it is suspended. It returns "" for nil.
func (m *Manager) Describe() string {
	switch {
	case m == nil:
		return ""
	case m.Suspended:
		return m.Kind.Name() + " (suspended)"
	}
	return m.Kind.Name()
}
