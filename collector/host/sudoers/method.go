package sudoers

// MethodOption gives one start another SST method. It goes through systemd's environment, so no file changes.
const MethodOption = "--wsrep-sst-method=mariabackup"

// The commands for that. TryMethod changes nothing, and shows that a site has installed the rules for the others.
var (
	TryMethod   = []string{"test", "-n", "galeratop-sst"}
	SetMethod   = []string{"systemctl", "set-environment", "MYSQLD_OPTS=" + MethodOption}
	UnsetMethod = []string{"systemctl", "unset-environment", "MYSQLD_OPTS"}
)
