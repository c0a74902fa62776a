package group

// User returns the account that sends the statement.
func (t *Template) User() string { return t.user }

// Hosts returns the hosts that it comes from.
func (t *Template) Hosts() []string { return ClientOf(t.user).hosts }
