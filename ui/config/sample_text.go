package config

import "strings"

// This file has the commented config.toml, which is also where help finds the description of each key.

// movedPages corrects the pages that Released names. Its value is released, and cannot change.
var movedPages = strings.NewReplacer("docs/commands.md", "docs/configure.md", "docs/host-commands.md", "docs/hosts.md")

// Released is Sample. Lines with no space after the # are options that can be uncommented.
//
//nolint:lll // its value is released
const Released = `# Configuration of galeratop. galeratop config check validates it.
# The command line overrides this file; this file overrides ~/.mylogin.cnf, my.cnf and MYSQL_* variables.

# Sampling interval: 200ms to 60s.
refresh = "1s"
# A theme by name (dark, light, contrast, colourblind, terminal), or the path of one.
theme = "auto"
# Disable everything that changes a server.
read_only = false
# Hide literals in statements, and client users and hosts: for a shared screen.
#privacy = true
# Draw with ASCII only.
#ascii = true
# Ring the bell and send a desktop notification when the verdict gets worse.
#bell = true

# A program that galeratop check --watch runs when a finding appears or ends, with JSON on its standard input.
#on_finding = ["/usr/local/bin/page-dba"]

# Programs of your own, each started by a key. No shell is involved; docs/commands.md has the placeholders.
#[[commands]]
#key = "ctrl+l"
#name = "error log"
#on = "node"
#command = ["ssh", "{host}", "tail", "-n", "200", "/var/log/mysql/error.log"]

# One section per cluster, used as: galeratop shop-prod. One reachable seed is enough; it leads to the other members.
#[clusters.shop-prod]
#seeds = ["db1.shop", "db2.shop:3306", "[fd00::3]:3306"]
# Expected members; a missing one is reported. Without seeds, these are the seeds.
#nodes = ["db1.shop", "db2.shop", "db3.shop"]
# Port for addresses without one.
#port = 3306
# A server on this host.
#socket = "/run/mysqld/mysqld.sock"

# Credentials: from an option file, a login path (mysql_config_editor), or here.
#defaults_file = "~/.my.cnf"
#defaults_group_suffix = "_shop"
#login_path = "shop"
#user = "galeratop"
# Command that prints the password on its first line within 10 s. No shell is involved.
#password_command = ["pass", "show", "db/shop"]
# Statements that no longer run are explained from their text. That may run functions that they call, so it needs a
# separate account with privileges on the data only: SELECT, INSERT, UPDATE and DELETE. Without one, only running
# statements are explained.
#explain = { user = "plans", password_command = ["pass", "show", "db/shop-plans"] }

# DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY; with ssl_ca the default is VERIFY_CA.
#ssl_mode = "VERIFY_IDENTITY"
#ssl_ca = "/etc/ssl/shop/ca.pem"
#ssl_cert = "/etc/ssl/shop/client-cert.pem"
#ssl_key = "/etc/ssl/shop/client-key.pem"

# Red frame, and every confirmation one level stricter.
#production = true
#read_only = false
#privacy = false
#refresh = "2s"
# Where to connect instead of the address that a server announces: tunnels, NAT.
#address_map = { "10.0.0.11:3306" = "localhost:13306" }
# A file that galeratop record writes: the console then knows what happened before it was started.
#recording = "/var/lib/galeratop/shop-prod.gtr"
# A Prometheus-compatible server that scrapes mysqld_exporter: graphs then reach back a day. It may need a user and a password.
#history_url = "https://reader:secret@prometheus.example:9090"
# Prefix that runs a command on a node's host: {host} is that host, and {limit} the seconds that the command may take.
# Unset: SQL only; [] runs commands here, for a node on this host. docs/host-commands.md has examples.
#host_command = ["ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=5", "{host}", "sudo", "-n"]
# {host} of a node, if it is not the host in its address.
#host_names = { "10.0.0.11:3306" = "db1.shop" }

# Override the default commands for the server's flavour. Words are split at blanks outside quotes; no shell is involved.
# One that names {host} itself, such as "docker start {host}", runs here and not through host_command.
#[clusters.shop-prod.service]
#start = "systemctl start mariadb"
#stop = "systemctl stop mariadb"
#restart = "systemctl restart mariadb"
#bootstrap = "galera_new_cluster"
#status = "systemctl is-active mariadb"
# Kills a server that ignores a normal stop; it must then stay down.
#kill = "docker kill {host}"
# Upgrades the packages of a stopped server, in a rolling upgrade. From MariaDB 12.3 on, the second package has to
# be mariadb-server-galera: without it a node can neither bootstrap nor do a state transfer.
#upgrade = "apt-get install -y mariadb-server galera-4"
# Option file of the server, if not the usual ones, and the user that it runs as, if not mysql.
#defaults_file = "/etc/mysql/shop.cnf"
#user = "mysql"
`

// incidentKeys belong above the first table, which begins at commandsHeading.
const (
	commandsHeading = "# Programs of your own"
	incidentKeys    = `# An incident begins when a warning has lasted this long, or at once for a critical finding
# that is proved.
#incident_after = "30s"

# It ends when all has been well for this long.
#incident_quiet = "2m"

# A node that was stopped in order may be away for this long before that counts as a warning.
#restart_time = "3m"

`
)

// additions are what was added to the sample since it was released.
var additions = strings.NewReplacer(
	commandsHeading, incidentKeys+commandsHeading, serviceHeading, laterKeys+serviceHeading)

// laterKeys belong to the cluster's own table, which ends at serviceHeading.
const (
	serviceHeading = "\n# Override the default commands"
	laterKeys      = `# A bastion: all nodes, hosts and balancers are reached through one login of your own ssh.
#via = "alice@bastion.shop"
# Hosts and SQL through your own ssh and sudo, as with --ssh. It replaces host_command.
#ssh = true
# Warn if the last backup is older, in hours or days. See docs/data.md.
#backup_max_age = "36h"
# Where mariadb-backup or xtrabackup writes on the nodes' hosts, if it runs without --history.
#backup_dir = "/var/backups/mysql"
# A file that any backup job touches after success: on a node's host or, without host access, on this machine.
#backup_stamp = "/var/backups/mysql.done"
`
)

// SampleFile is what config init writes. Sample is an exported constant, so its value stays as it was released.
var SampleFile = additions.Replace(movedPages.Replace(Released)) + `
# Lower a rule or a check of the report to "warning" or "notice", or silence it. The reason is shown with its findings.
#[clusters.shop-prod.rules]
#durability = { level = "silenced", reason = "the nodes are in three data centres" }

# The same for one table, account, path or node. check --details prints these lines.
#[clusters.shop-prod.accept.running-out."shop.country"]
#level = "silenced"
#reason = "the list is complete"

# The percentage in use from which a resource is running out.
#[clusters.shop-prod.headroom]
#disk = 80

# The load balancers in front of it, a table for each: haproxy, proxysql or maxscale. See docs/balancers.md.
#[[clusters.shop-prod.balancers]]
#kind = "haproxy"
#address = "/run/haproxy/admin.sock"
# Where that socket is, if not here. host_command must lead there.
#host = "lb1.shop"

# Servers in containers: "docker" or "podman", and their names in place of seeds. See docs/hosts.md.
#[clusters.shop-docker]
#runtime = "docker"
#containers = ["db1", "db2", "db3"]
# Who starts and stops the servers, if that is not detected: systemd, container, pacemaker,
# mariadb-operator, percona-operator, bitnami.
#manager = "container"

# Kubernetes needs no addresses and no account: only NAMESPACE/NAME of a MariaDB, PerconaXtraDBCluster or StatefulSet.
#[clusters.shop-k8s]
#kube = "shop/db"
# Another context of kubectl than the current one.
#context = "prod"
`
