package model

// Grants is what galeratop's own account may do on a server.
type Grants struct {
	Reading
	Account string          // quoted as GRANT takes it; "" if the server did not tell
	Global  map[string]bool // the privileges on *.*, by name in upper case
	Roles   []string        // those of MariaDB whose privileges are in Global, quoted
	// Partial means that a role may add privileges that are not in Global.
	Partial bool
	// Plugins means that the account may install a plugin on this node alone.
	Plugins bool
}
