package config

import (
	"cmp"
	"context"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/kube"
	"github.com/galeratop/galeratop/collector/prometheus"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Target is the resolved configuration: what to monitor and how.
type Target struct {
	Cluster    string            // name in config.toml, or ""
	Seeds      []string          // "host:port", "[ipv6]:port", or the absolute path of a socket; at least one
	Expected   []string          // members that must be there, as "host:port"
	AddressMap map[string]string // address that a server announces -> address to dial; Driver applies it

	// Via is the bastion through which all addresses are reached, or "". OpenTunnel sets Tunnel.
	Via    string         `json:",omitempty"`
	Tunnel *tunnel.Tunnel `json:"-"`

	// SSH is nil unless hosts and servers are reached through ssh. It has the user and port, as options of ssh. Site is
	// set once that has logged in.
	SSH  []string    `json:",omitempty"`
	Site *remote.SSH `json:"-"`
	// Kube is set if the cluster is in Kubernetes. Seeds then mean nothing until OpenKube, which also sets the two functions.
	Kube       *Kube                           `json:",omitempty"`
	Pods       func() model.Pods               `json:"-"`
	PodManager func(pod string) *model.Manager `json:"-"`

	Production bool // every confirmation one level stricter
	ReadOnly   bool // no action may be offered
	Privacy    bool // hide literals of statements, users and hosts

	Refresh time.Duration // MinRefresh to MaxRefresh
	Theme   string        // a name or a path; "" means auto
	NoColor bool
	ASCII   bool
	Bell    bool

	HostCommand []string // prefix for host commands; nil: no host access, empty: run locally
	// HostNames maps a node's "host:port" or host to the value of {host}; see HostOf.
	HostNames map[string]string
	// Containers maps a host to the name of its container, where those differ from host to host.
	Containers map[string]string
	// Service overrides the flavour's default argv by operation: start, stop, restart, bootstrap, status, kill,
	// upgrade.
	Service map[string][]string
	// ServerDefaults is the servers' non-standard option file, and ServerUser the OS user they run as. Both may be "".
	ServerDefaults, ServerUser string
	// Manager is who starts and stops the servers; "" leaves that to detection.
	Manager model.ManagerKind `json:",omitempty"`

	Limits model.Limits // rules that are lowered or silenced

	Balancers []*balancer.Settings `json:"-"` // in front of the cluster

	Commands  []Command // user-defined key bindings
	OnFinding []string  // argv that check --watch runs for findings, or nil

	// Recording is the file that galeratop record writes for the cluster, or "".
	Recording string
	// History provides the last day's metrics; it may be nil.
	History *prometheus.Server `json:"-"`

	BackupDir    string        `json:",omitempty"` // on the nodes' hosts, or ""
	BackupStamp  string        `json:",omitempty"` // a file that a backup job touches, or ""
	BackupMaxAge time.Duration `json:",omitempty"` // 0: no age is a finding
	// OperatorBackups lists an operator's finished backups. OpenKube sets it, if there is an operator.
	OperatorBackups func(context.Context) ([]model.Backup, error) `json:"-"`

	// Dial, if set, replaces the network dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error) `json:"-"`

	User     string
	SSLMode  string   // one of the SSL constants
	Warnings []string // what was ignored or is unsafe, one line each

	port      int // for addresses without one
	ask       bool
	cleartext bool
	password  secret
	tls       *tlsSettings
	origins   map[string]string
	clusters  []string
	pools     *pool.Set
	located   *remote.Containers // nil unless the nodes are known by the names of containers

	explainUser     string
	explainPassword secret

	balancerPasswords []secret
	typed             bool          // the password was
	pods              *kube.Cluster // nil unless the account is that of the pods
	doc               *document
	renewal           *renewal // nil if the target is only checked
}

// secret hides a string from fmt verbs, logs and encoders.
type secret func() string

func newSecret(s string) secret { return func() string { return s } }

// NeedsPassword reports whether the password still has to be asked for (-p, or password without a value).
func (t *Target) NeedsPassword() bool { return t.ask }

// SetPassword sets the password that the user typed.
func (t *Target) SetPassword(password string) {
	t.password, t.ask, t.typed = newSecret(password), false, true
}

// Origin returns where an option came from, such as "--port", "/etc/my.cnf:12" or "MYSQL_HOST"; "" for built-in defaults.
// Names are those of the option files: user, password, ssl-mode, refresh, ...
func (t *Target) Origin(option string) string { return t.origins[option] }

// NearestCluster returns the configured cluster that a mistyped argument may have meant, or "". An argument with a dot, a
// colon or a slash is an address.
func (t *Target) NearestCluster(arg string) string {
	if strings.ContainsAny(arg, ".:/") {
		return ""
	}
	return humanize.Nearest(arg, t.clusters)
}

// Resolve builds a Target from flags, environment and files; the context bounds a password_command. Errors in user
// input are of type *Error.
//
// Sources of options, highest precedence first:
//
//	command line   flags and arguments
//	cluster        [clusters.NAME] in config.toml
//	config.toml    its top-level keys
//	login path     ~/.mylogin.cnf or MYSQL_TEST_LOGIN_FILE
//	option files   /etc/my.cnf, /etc/mysql/my.cnf, $MYSQL_HOME/my.cnf, --defaults-extra-file, ~/.my.cnf: a later one wins;
//	               or only --defaults-file
//	environment    MYSQL_HOST, MYSQL_PWD, MYSQL_TCP_PORT, MYSQL_UNIX_PORT, NO_COLOR
//	built-in       localhost, 3306, login name, PREFERRED, 1s
//
// The seeds come from the first of: HOST arguments and --host; --socket; the cluster's seeds, nodes or socket; the host
// option. As in the mysql client, localhost without a port means the Unix socket. As in the mariadb client, a port from
// an option file does not count for this, only one on the command line, in the address or in the cluster's section.
func Resolve(ctx context.Context, f Flags, env Env) (*Target, error) {
	return resolveRenewably(ctx, f, env, func() (*document, error) {
		d, warnings, err := loadFor(env, &f)
		if err == nil {
			d.warnings = slices.Concat(warnings, d.straySections())
		}
		return d, err
	})
}

// ResolveGlobal is Resolve for a command that connects to nothing: the Target has only galeratop's own options, such as
// privacy and theme, and no cluster's. It is usable even with an error, and then has privacy on, since the source that
// cannot be read may ask for that.
func ResolveGlobal(f Flags, env Env) (*Target, error) {
	d, err := new(Fleet).load(env, f.ConfigFile, "")
	r := &resolver{flags: &f, env: env, doc: cmp.Or(d, &document{}), cluster: &clusterConfig{}, target: &Target{}}
	r.merged = merge(f.layer(), r.doc.topLayers(), envLayer(env)) // in case an option file cannot be read
	err = cmp.Or(err, r.readLayers())
	maps.DeleteFunc(r.merged, func(name string, _ setting) bool { return !optionNamed(name).own })
	err = cmp.Or(err, r.merged.validate())
	r.fill()
	r.target.Privacy = r.target.Privacy || err != nil
	return r.target, err
}

// passwordSource gets a password from a command; where is the option that names it.
type passwordSource func(where string, argv []string) (string, error)

// resolver carries what the steps of resolve share.
type resolver struct {
	flags     *Flags
	env       Env
	doc       *document
	cluster   *clusterConfig // never nil; empty when none is chosen
	name      string
	layers    []layer // by precedence; see Resolve
	merged    layer
	seeds     []address
	inAddress layer // the options that came with the seeds
	target    *Target
}

// resolve runs password commands through ask, or skips them if it is nil.
func resolve(f *Flags, env Env, d *document, ask passwordSource) (*Target, error) {
	name, hosts, err := f.choose(d)
	if err != nil {
		return nil, err
	}
	r := &resolver{flags: f, env: env, doc: d, cluster: &clusterConfig{}, name: name, target: &Target{Cluster: name}}
	r.target.pools = new(pool.Set)
	if name != "" {
		r.cluster = d.config.Clusters[name]
	} else {
		r.borrowHostAccess(hosts)
	}
	if err := r.readKube(hosts); err != nil {
		return nil, err
	}
	hosts, err = r.readSSH(hosts)
	if err != nil {
		return nil, err
	}
	if err := r.readLayers(); err != nil {
		return nil, err
	}
	for _, step := range []func() error{
		r.readVia,
		func() error { return r.readSeeds(hosts) },
		func() error { return r.merged.validate() },
		func() error { r.fill(); return nil },
		r.addresses,
		r.containers,
		r.encryption,
		func() error { return r.credentials(ask) },
		func() error { return r.explainer(ask) },
		func() error { return r.balancers(ask) },
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	r.target.Warnings = append(r.target.Warnings, d.warnings...)
	return r.target, nil
}

// readLayers reads all sources and merges them by precedence.
func (r *resolver) readLayers() error {
	suffix := r.suffix()
	login := loginPath{name: r.flags.LoginPath, where: "--login-path", suffix: suffix}
	if login.name == "" && r.cluster.LoginPath != nil {
		login.name, login.where = *r.cluster.LoginPath, r.doc.where("clusters", r.name, "login_path")
	}
	loginLayer, warnings, err := login.layer(r.env)
	if err != nil {
		return err
	}
	files, err := r.optionFiles()
	if err != nil {
		return err
	}
	fileLayer, err := files.layer(withSuffix(Groups, suffix))
	if err != nil {
		return err
	}
	r.target.Warnings = slices.Concat(warnings, files.warnings)
	environment := envLayer(r.env)
	// Without a named account, this machine's files are about some other server.
	if asRoot := r.flags.User == "" && r.cluster.User == nil; r.target.Kube != nil || (r.target.SSH != nil && asRoot) {
		if err := r.keepNamedLayers(&loginLayer, &fileLayer, &environment); err != nil {
			return err
		}
	}
	r.layers = []layer{
		r.flags.layer(), r.clusterLayer(), r.doc.topLayers(), loginLayer, fileLayer, environment,
	}
	r.merged = merge(r.layers...)
	return nil
}

func (r *resolver) suffix() string {
	return cmp.Or(r.flags.GroupSuffix, deref(r.cluster.GroupSuffix), r.env.get("MARIADB_GROUP_SUFFIX"), r.env.get("MYSQL_GROUP_SUFFIX"))
}

// optionFiles reads the files that apply: none, the one that was named, or the standard list.
func (r *resolver) optionFiles() (*fileReader, error) {
	files := &fileReader{}
	if r.flags.NoDefaults {
		return files, nil
	}
	if r.flags.DefaultsFile != "" {
		return files, files.readRequired("--defaults-file", r.env.expand(r.flags.DefaultsFile, ""))
	}
	if file := deref(r.cluster.DefaultsFile); file != "" {
		where := r.doc.where("clusters", r.name, "defaults_file")
		return files, files.readRequired(where, r.env.expand(file, filepath.Dir(r.doc.path)))
	}
	for _, file := range r.env.GlobalFiles {
		if err := files.readOptional(file); err != nil {
			return nil, err
		}
	}
	if home := r.env.get("MYSQL_HOME"); home != "" {
		if err := files.readOptional(filepath.Join(home, "my.cnf")); err != nil {
			return nil, err
		}
	}
	if file := r.flags.DefaultsExtraFile; file != "" {
		if err := files.readRequired("--defaults-extra-file", r.env.expand(file, "")); err != nil {
			return nil, err
		}
	}
	if r.env.Home != "" {
		return files, files.readOptional(filepath.Join(r.env.Home, ".my.cnf"))
	}
	return files, nil
}

// fill sets the fields that cannot fail.
func (r *resolver) fill() {
	t, m := r.target, r.merged
	t.doc = r.doc
	t.Production, t.Limits = r.cluster.Production, r.cluster.limits(time.Now())
	t.ReadOnly, _ = m.flag("read-only")
	t.Commands, t.OnFinding = r.doc.commands(), r.doc.paging().config.OnFinding
	t.Privacy, _ = m.flag("privacy")
	t.Bell, _ = m.flag("bell")
	t.ASCII, _ = m.flag("ascii")
	t.NoColor, _ = m.flag("no-color")
	t.cleartext, _ = m.flag("enable-cleartext-plugin")
	t.Theme = m["theme"].value
	t.Refresh = DefaultRefresh
	if d, err := time.ParseDuration(m["refresh"].value); err == nil {
		t.Refresh = d
	}
	t.HostCommand = r.cluster.hostCommand()
	t.HostNames = maps.Clone(r.cluster.HostNames)
	t.Manager = model.ManagerKind(deref(r.cluster.Manager))
	t.Service = r.cluster.Service.words()
	t.Recording = r.recording()
	if address := r.cluster.HistoryURL; address != nil {
		t.History, _ = prometheus.New(*address) // already validated
	}
	t.BackupStamp = deref(r.cluster.BackupStamp)
	t.BackupDir, t.BackupMaxAge = deref(r.cluster.BackupDir), parseAge(deref(r.cluster.BackupMaxAge))
	t.ServerDefaults, t.ServerUser = deref(r.cluster.Service.DefaultsFile), deref(r.cluster.Service.User)
	if way := (transport.Transport{Prefix: t.HostCommand}); way.Known() && !way.PerHost() && max(len(r.cluster.Seeds), len(r.cluster.Nodes)) > 1 {
		t.Warnings = append(t.Warnings, r.doc.where("clusters", r.name, "host_command")+" has no {host}: commands work only for nodes on this host")
	}
	t.User = cmp.Or(m["user"].value, r.env.User)
	if t.SSH != nil {
		t.User = m["user"].value // the host has the default
	}
	t.clusters = r.doc.names
	t.origins = map[string]string{}
	for name, s := range m {
		t.origins[name] = s.where
	}
}

// addresses fills in where to connect to.
func (r *resolver) addresses() error {
	t := r.target
	t.port = DefaultPort
	if n, err := strconv.Atoi(r.merged["port"].value); err == nil && n != 0 {
		t.port = n
	}
	for _, a := range r.seeds {
		if hint := a.bracketHint(t.port); hint != "" {
			t.Warnings = append(t.Warnings, hint)
		}
		if seed := r.seed(a); !slices.Contains(t.Seeds, seed) {
			t.Seeds = append(t.Seeds, seed)
		}
	}
	var err error
	if t.Expected, err = joinAll(r.cluster.Nodes, t.port); err != nil {
		return err
	}
	t.AddressMap = map[string]string{}
	for _, from := range slices.Sorted(maps.Keys(r.cluster.AddressMap)) {
		pair, err := joinAll([]string{from, r.cluster.AddressMap[from]}, t.port)
		if err != nil {
			return err
		}
		t.AddressMap[pair[0]] = pair[1]
	}
	return nil
}

// rawSeeds returns the addresses as they were written, where, and the index of that source among the layers.
func (r *resolver) rawSeeds(hosts []string) (list []string, where string, source int) {
	const commandLine, cluster = 0, 1
	key := func(k string) string { return r.doc.where("clusters", r.name, k) }
	switch {
	case len(hosts) > 0:
		return joinLists(hosts), "", commandLine
	case r.flags.Socket != "":
		return []string{r.env.expand(r.flags.Socket, "")}, "--socket", commandLine
	case len(r.cluster.Seeds) > 0:
		return r.cluster.Seeds, key("seeds"), cluster
	case len(r.cluster.Nodes) > 0:
		return r.cluster.Nodes, key("nodes"), cluster
	case deref(r.cluster.Socket) != "":
		return []string{r.merged["socket"].value}, key("socket"), cluster
	}
	if s := r.merged["host"]; s.value != "" {
		return []string{s.value}, s.where, slices.IndexFunc(r.layers, func(l layer) bool { return l["host"] == s })
	}
	return []string{"localhost"}, "", commandLine
}

// seed completes one address. The host localhost means the socket, unless a port or the protocol says otherwise.
func (r *resolver) seed(a address) string {
	protocol := strings.ToUpper(r.merged["protocol"].value)
	if a.host != "localhost" || a.port != 0 || protocol == "TCP" {
		return a.join(r.target.port)
	}
	if r.portIsExplicit() && protocol != "SOCKET" {
		return a.join(r.target.port)
	}
	here := r.target.Via == "" // or else this machine's files say nothing of the socket
	if s := r.merged["socket"].value; s != "" && (here || r.flags.Socket != "" || r.cluster.Socket != nil) {
		return r.env.expand(s, "")
	}
	if s := localSocket(r.env); s != "" && here {
		return s
	}
	a.host = "127.0.0.1"
	return a.join(r.target.port)
}

// portIsExplicit reports whether the port comes from the command line or the cluster's section, the only sources
// specific to this connection.
func (r *resolver) portIsExplicit() bool {
	return r.flags.Port != 0 || r.cluster.Port != nil
}

func (r *resolver) encryption() error {
	t := r.target
	t.SSLMode = sslMode(r.layers)
	var err error
	if t.tls, err = loadTLS(r.env, t.SSLMode, r.merged); err != nil {
		return err
	}
	if ca := r.merged["ssl-ca"]; ca.value != "" && !t.tls.verifies() {
		t.Warnings = append(t.Warnings, ca.where+": ssl-ca is not used: ssl-mode "+t.SSLMode+
			" verifies nothing; choose VERIFY_CA or VERIFY_IDENTITY")
	}
	if verify, _ := r.merged.flag("ssl-verify-server-cert"); verify && t.SSLMode != SSLVerifyIdentity {
		t.Warnings = append(t.Warnings, r.merged["ssl-verify-server-cert"].where+
			": ssl-verify-server-cert is not used: another option chooses ssl-mode "+t.SSLMode)
	}
	return nil
}

// credentials resolves the password. One on the command line overrides the password_command.
func (r *resolver) credentials(ask passwordSource) error {
	t := r.target
	s, fromFlags := r.layers[0]["password"]
	if fromFlags && !s.bare && s.value != "" {
		t.Warnings = append(t.Warnings, "--password: a password on the command line stays in the shell history, and was visible in the process list; "+
			"use -p without a value, or ~/.my.cnf or a login path")
	}
	if given, ok := r.inAddress["password"]; ok && given.where == onCommandLine {
		fromFlags = true
		t.Warnings = append(t.Warnings, "a password in an address stays in the shell history, and was visible in the process list; "+
			"leave it out and use -p")
	}
	for key, value := range map[string]bool{
		"password": r.cluster.Password != nil, "seeds": slices.ContainsFunc(r.cluster.Seeds, MayHoldPassword),
		"history_url": t.History != nil && t.History.HasCredentials(),
	} {
		if r.doc.readable && value {
			t.Warnings = append(t.Warnings,
				r.doc.where("clusters", r.name, key)+" can be read by others; "+r.doc.howToHide())
		}
	}
	if r.cluster.PasswordCommand == nil || fromFlags {
		s = r.merged["password"]
		t.ask = s.bare
		t.password = newSecret(s.value)
		return nil
	}
	where := r.doc.where("clusters", r.name, "password_command")
	t.origins["password"] = where
	t.password = newSecret("")
	if ask == nil {
		return nil
	}
	argv, err := commandWords(r.cluster.PasswordCommand)
	if err != nil {
		return &Error{Where: where, What: err.Error()}
	}
	password, err := ask(where, argv)
	t.password = newSecret(password)
	return err
}

func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
