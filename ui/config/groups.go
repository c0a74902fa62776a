package config

// Groups are the option file groups that are read, along with their --defaults-group-suffix variants: the mysql
// client's, the mariadb client's and our own. They have no precedence: the later line wins, whatever its group.
var Groups = []string{"client", "client-server", "client-mariadb", "mysql", "mariadb-client", ownGroup}

// ownGroup is the option group that belongs to galeratop; an unknown key is an error only here, since all other groups
// hold options of other programs.
const ownGroup = "galeratop"

// loginGroups are read from the login path file besides the one that --login-path names.
var loginGroups = []string{"client", "mysql", ownGroup}
