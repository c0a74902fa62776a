package cluster

import (
	"os"
	"strings"
	"time"
)

// An Option changes how a cluster is set up.
type Option func(*settings)

// A setting is one line of my.cnf.
type setting struct{ key, value string }

type settings struct {
	server   []setting
	node     map[string][]setting
	provider []string
	timeouts Timeouts
	lifetime time.Duration
	tls      bool

	release  Release            // default for nodes not in releases
	releases map[string]Release // by node
	next     Release            // installed by Node.Upgrade

	partitions  bool
	toOutput    bool // set no log-error
	defaultPort bool // set neither port nor wsrep_node_incoming_address
}

// upgradedVariable names the nodes that run MariaDB 11.8 unless the test chooses releases itself:
// GALERATOP_LAB_UPGRADED=db1,db2 runs any test in the middle of a rolling upgrade.
const upgradedVariable = "GALERATOP_LAB_UPGRADED"

// errorsVariable names a file to which every MariaDB server appends the statements that failed on it. A fallback can
// hide such a failure from a test.
const errorsVariable = "GALERATOP_LAB_SQL_ERRORS"

func newSettings(opts []Option) (settings, error) {
	s := settings{node: map[string][]setting{}, releases: map[string]Release{}, lifetime: 30 * time.Minute}
	s.timeouts = Long
	if file := os.Getenv(errorsVariable); file != "" {
		s.server = []setting{
			{"plugin_load_add", "sql_errlog"},
			{"sql_error_log_filename", file},
			{"sql_error_log_rotations", "1"}, // MariaDB 10.5 takes no less
		}
	}
	for _, o := range opts {
		o(&s)
	}
	if nodes := os.Getenv(upgradedVariable); nodes != "" && s.release == "" && len(s.releases) == 0 {
		r, err := findRelease("trixie")
		if err != nil {
			return s, err
		}
		WithRelease(r, strings.Split(nodes, ",")...)(&s)
	}
	return s, nil
}

// WithOption sets key=value in every node's my.cnf, after the lab's own lines, so that it wins.
func WithOption(key, value string) Option {
	return func(s *settings) { s.server = append(s.server, setting{key, value}) }
}

// WithNodeOption sets key=value in the my.cnf of the node with this name (db1, db2, ...) only: drift on purpose.
func WithNodeOption(name, key, value string) Option {
	return func(s *settings) { s.node[name] = append(s.node[name], setting{key, value}) }
}

// WithProvider adds to wsrep_provider_options on every node, for instance "gcs.fc_limit=4".
func WithProvider(options string) Option {
	return func(s *settings) { s.provider = append(s.provider, options) }
}

// WithPerformanceSchema turns on performance_schema, which is off by default in MariaDB.
func WithPerformanceSchema() Option { return WithOption("performance_schema", "ON") }

// WithRelease runs the named nodes, or all if none is named, on another release. Nodes on the installed version start
// first, since data only moves from older to newer versions.
func WithRelease(r Release, names ...string) Option {
	return func(s *settings) {
		if len(names) == 0 {
			s.release = r
		}
		for _, name := range names {
			s.releases[name] = r
		}
	}
}

// WithUpgrade sets the release that Node.Upgrade installs.
func WithUpgrade(r Release) Option { return func(s *settings) { s.next = r } }

func (s *settings) releaseOf(node string) Release {
	if r, ok := s.releases[node]; ok {
		return r
	}
	return s.release
}

// WithTLS makes a certificate authority and a server certificate for every node; see Cluster.CA.
func WithTLS() Option { return func(s *settings) { s.tls = true } }

// WithPartitions enables Cluster.Partition by using TLS for group communication.
func WithPartitions() Option { return func(s *settings) { s.partitions = true } }

// WithDefaultPort leaves the port unconfigured, as after an installation. MariaDB then announces port 0 to the group.
func WithDefaultPort() Option { return func(s *settings) { s.defaultPort = true } }

// WithoutLogFile makes the servers log to their output, as in a container. Node.ErrorLog is then the file that keeps it.
func WithoutLogFile() Option { return func(s *settings) { s.toOutput = true } }

// WithLifetime bounds the cluster: after d all servers are killed. The default is 30 minutes.
func WithLifetime(d time.Duration) Option { return func(s *settings) { s.lifetime = d } }
