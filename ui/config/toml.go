package config

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/textfile"
)

// fileConfig is config.toml. The tags are the schema: decoding, messages about unknown keys and about wrong types all
// read them.
type fileConfig struct {
	Refresh   *string                   `toml:"refresh"`
	Theme     *string                   `toml:"theme"`
	ReadOnly  *bool                     `toml:"read_only"`
	Privacy   *bool                     `toml:"privacy"`
	Bell      *bool                     `toml:"bell"`
	ASCII     *bool                     `toml:"ascii"`
	Clusters  map[string]*clusterConfig `toml:"clusters"`
	Commands  []Command                 `toml:"commands"`
	OnFinding []string                  `toml:"on_finding"` // run by galeratop check --watch

	IncidentAfter *string `toml:"incident_after"`
	IncidentQuiet *string `toml:"incident_quiet"`
	RestartTime   *string `toml:"restart_time"`
}

// clusterConfig is one [clusters.NAME].
type clusterConfig struct {
	Seeds           []string          `toml:"seeds"`
	Nodes           []string          `toml:"nodes"`
	Via             *string           `toml:"via"`
	SSH             bool              `toml:"ssh"`
	Kube            *string           `toml:"kube"`
	Context         *string           `toml:"context"`
	DefaultsFile    *string           `toml:"defaults_file"`
	GroupSuffix     *string           `toml:"defaults_group_suffix"`
	LoginPath       *string           `toml:"login_path"`
	User            *string           `toml:"user"`
	Password        *string           `toml:"password"`
	PasswordCommand any               `toml:"password_command"` // a string or a list of strings
	SSLMode         *string           `toml:"ssl_mode"`
	SSLCA           *string           `toml:"ssl_ca"`
	SSLCert         *string           `toml:"ssl_cert"`
	SSLKey          *string           `toml:"ssl_key"`
	Socket          *string           `toml:"socket"`
	Port            *int              `toml:"port"`
	Production      bool              `toml:"production"`
	ReadOnly        *bool             `toml:"read_only"`
	Privacy         *bool             `toml:"privacy"`
	Refresh         *string           `toml:"refresh"`
	AddressMap      map[string]string `toml:"address_map"`
	Runtime         *string           `toml:"runtime"`
	Containers      []string          `toml:"containers"`
	HostCommand     []string          `toml:"host_command"`
	HostNames       map[string]string `toml:"host_names"`
	Manager         *string           `toml:"manager"`
	Service         service           `toml:"service"`
	Recording       *string           `toml:"recording"`
	HistoryURL      *string           `toml:"history_url"`
	BackupDir       *string           `toml:"backup_dir"`
	BackupStamp     *string           `toml:"backup_stamp"`
	BackupMaxAge    *string           `toml:"backup_max_age"`
	Explain         explainAccount    `toml:"explain"`

	Rules     map[string]ruleLimit            `toml:"rules"`
	Accept    map[string]map[string]ruleLimit `toml:"accept"`   // by rule and subject
	Headroom  map[string]int                  `toml:"headroom"` // percent, by resource
	Balancers []balancerConfig                `toml:"balancers"`
}

// explainAccount is the account used to EXPLAIN statement texts; see explain.go.
type explainAccount struct {
	User            *string `toml:"user"`
	Password        *string `toml:"password"`
	PasswordCommand any     `toml:"password_command"` // a string or a list of strings
}

// service holds the command lines that control the server on a node's host. Unset ones default to the flavour's.
type service struct {
	Start     *string `toml:"start"`
	Stop      *string `toml:"stop"`
	Restart   *string `toml:"restart"`
	Bootstrap *string `toml:"bootstrap"` // starts the first node of a new Primary Component
	Status    *string `toml:"status"`
	Kill      *string `toml:"kill"`    // ends a server that ignores a stop
	Upgrade   *string `toml:"upgrade"` // upgrades the stopped server's packages

	DefaultsFile *string `toml:"defaults_file"` // the server's option file, if non-standard
	User         *string `toml:"user"`          // the OS user that the server runs as
}

// document is a decoded config.toml with the line numbers of its keys.
type document struct {
	path     string // "" when there is no file
	config   fileConfig
	names    []string // of the clusters, in alphabetical order
	keys     keyIndex
	saved    []byte    // as the file has it
	readable bool      // by others than the team
	own      *document // the user's, if this is the services' file; may be nil
	warnings []string  // about other sections than the one in use
}

// keySep joins the parts of a key to a map key; TOML allows no such character in a key.
const keySep = "\x00"

// where returns a key's location: "config.toml:12: clusters.shop.port".
func (d *document) where(key ...string) string {
	name := strings.Join(key, ".")
	if MayHoldPassword(name) { // some keys are addresses
		name = shown(name)
	}
	return at(d.path, d.keys.lines[strings.Join(key, keySep)]) + ": " + name
}

// parseDocument decodes config.toml strictly and validates all values, even for unused clusters.
func parseDocument(path string, data []byte) (*document, error) {
	data, err := textfile.TOML(data)
	if err != nil {
		return nil, textError(path, err)
	}
	d := &document{path: path}
	if err := toml.Unmarshal(data, &d.config); err != nil {
		return nil, decodeError(path, data, err)
	}
	d.names, d.keys = slices.Sorted(maps.Keys(d.config.Clusters)), indexKeys(data)
	if err := d.firstUnknown(); err != nil {
		return nil, err
	}
	if err := d.topLayer().validate(); err != nil {
		return nil, err
	}
	for _, name := range d.names {
		if err := d.checkCluster(name, d.config.Clusters[name]); err != nil {
			return nil, err
		}
	}
	if err := cmp.Or(d.checkOnFinding(), d.checkIncidents()); err != nil {
		return nil, err
	}
	return d, d.checkCommands()
}

// decodeError turns the decoder's report into one line: the first mistake in the file.
func decodeError(path string, data []byte, err error) error {
	var e *toml.DecodeError
	if !errors.As(err, &e) {
		return &Error{Where: path, What: strings.TrimPrefix(err.Error(), "toml: ")}
	}
	row, column := e.Position()
	text := lineOf(data, row)
	if odd := lookalike(text[min(max(column-1, 0), len(text)):]); odd != "" {
		return &Error{Where: at(path, row), What: "the line has " + odd, Hint: "type a plain one in its place"}
	}
	if !utf8.ValidString(text) {
		return &Error{Where: at(path, row), What: "the line is not UTF-8", Hint: "save the file as UTF-8"}
	}
	key := e.Key()
	if len(key) == 0 {
		key = keyAt(data, row)
	}
	first := indexKeys(data).lines[strings.Join(key, keySep)]
	if first > 0 && first < row && strings.Contains(e.Error(), "already exists") {
		what := "[" + strings.Join(key, ".") + "] is already in line " + strconv.Itoa(first)
		return &Error{Where: at(path, row), What: what, Hint: "join the two sections, or rename one"}
	}
	if want := expectedType(key); want != "" {
		return &Error{Where: at(path, row), What: strings.Join(key, ".") + " must be " + want}
	}
	what := strings.TrimPrefix(e.Error(), "toml: ")
	if strings.Contains(strings.ToLower(text), "password") || MayHoldPassword(text) {
		what = "the value of the password is not valid TOML" // the decoder's message would quote part of it
	}
	return &Error{Where: at(path, row), What: what}
}

// lineOf returns a line by its number, or "".
func lineOf(data []byte, row int) string {
	lines := strings.Split(string(data), "\n")
	if row < 1 || row > len(lines) {
		return ""
	}
	return lines[row-1]
}

// firstUnknown reports the first key that the schema lacks. The decoder's strict mode would go through the whole file
// for each such key, and leave out parts of the path of one in an inline table.
func (d *document) firstUnknown() error {
	lines := d.keys.lines
	var first []string
	for _, joined := range slices.Sorted(maps.Keys(lines)) {
		key := strings.Split(joined, keySep)
		if inSchema(key) == nil && (first == nil || lines[joined] < lines[strings.Join(first, keySep)]) {
			first = key
		}
	}
	if first == nil {
		return nil
	}
	return unknownKey(d.path, lines[strings.Join(first, keySep)], first)
}

// inSchema returns the type of a key, or nil when there is no such key.
func inSchema(key []string) reflect.Type {
	t := reflect.TypeFor[fileConfig]()
	for _, part := range key {
		if t, _ = schemaStep(t, part); t == nil {
			return nil
		}
	}
	return t
}

// unknownKey reports the first part of a key that the schema lacks, and suggests the nearest match.
func unknownKey(path string, row int, key []string) error {
	t := reflect.TypeFor[fileConfig]()
	for i, part := range key {
		next, valid := schemaStep(t, part)
		if next == nil {
			hint := keyHint(strings.ToLower(part), valid)
			if i > 2 && key[2] == "accept" {
				hint += `; a subject with a dot needs quotes, as in "shop.country"`
			}
			return &Error{Where: at(path, row), What: "unknown key " + strings.Join(key[:i+1], "."), Hint: hint}
		}
		t = next
	}
	return &Error{Where: at(path, row), What: "unknown key " + strings.Join(key, ".")}
}

// keysMeant maps the words of other programs to ours, where spelling would suggest the wrong key or none.
var keysMeant = map[string]string{
	"host": "seeds", "hosts": "seeds", "hostname": "seeds", "address": "seeds", "addresses": "seeds", "server": "seeds",
	"servers": "seeds", "url": "seeds", "dsn": "seeds", "username": "user", "pass": "password", "ssl": "ssl_mode", "tls": "ssl_mode",
}

func keyHint(key string, valid []string) string {
	if meant := keysMeant[key]; slices.Contains(valid, meant) {
		key = meant
	}
	return humanize.Hint(key, valid)
}

// schemaStep goes one key down in the schema. It returns nil and the valid keys when there is no such key.
func schemaStep(t reflect.Type, key string) (next reflect.Type, valid []string) {
	if t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Interface: // it is checked where it is used
		return t, nil
	case reflect.Map:
		return t.Elem(), nil
	case reflect.Struct:
		for f := range t.Fields() {
			tag := f.Tag.Get("toml")
			if strings.EqualFold(tag, key) { // as the decoder does
				return f.Type, nil
			}
			valid = append(valid, tag)
		}
	}
	return nil, valid
}

// expectedType describes a key's type, or returns "" for an unknown key.
func expectedType(key []string) string {
	t := inSchema(key)
	if len(key) == 0 || t == nil {
		return ""
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct {
		return "a list of tables, each headed [[" + strings.Join(key, ".") + "]]"
	}
	return map[reflect.Kind]string{
		reflect.String: "a string", reflect.Bool: "true or false", reflect.Int: "a whole number",
		reflect.Slice: "a list of strings", reflect.Map: "a table", reflect.Struct: "a table",
	}[t.Kind()]
}

// keyAt finds the longest key that begins on a line, for errors that come without one.
func keyAt(data []byte, row int) []string {
	var found []string
	for joined, num := range indexKeys(data).lines {
		if key := strings.Split(joined, keySep); num == row && len(key) > len(found) {
			found = key
		}
	}
	return found
}

// topLayer returns the file's top-level options.
func (d *document) topLayer() layer {
	l := layer{}
	c := &d.config
	d.put(l, "refresh", c.Refresh, "refresh")
	d.put(l, "theme", c.Theme, "theme")
	d.putBool(l, "read-only", c.ReadOnly, "read_only")
	d.putBool(l, "privacy", c.Privacy, "privacy")
	d.putBool(l, "bell", c.Bell, "bell")
	d.putBool(l, "ascii", c.ASCII, "ascii")
	return l
}

// clusterLayer returns a cluster's options, with paths resolved against the file's directory.
func (d *document) clusterLayer(name string, env Env) layer {
	l := layer{}
	c := d.config.Clusters[name]
	if c == nil {
		return l
	}
	for _, o := range []struct {
		name, key string
		value     *string
		path      bool
	}{
		{"user", "user", c.User, false},
		{"password", "password", c.Password, false},
		{"refresh", "refresh", c.Refresh, false},
		{"ssl-mode", "ssl_mode", c.SSLMode, false},
		{"ssl-ca", "ssl_ca", c.SSLCA, true},
		{"ssl-cert", "ssl_cert", c.SSLCert, true},
		{"ssl-key", "ssl_key", c.SSLKey, true},
		{"socket", "socket", c.Socket, true},
	} {
		if o.value == nil {
			continue
		}
		value := *o.value
		if o.path {
			value = env.expand(value, filepath.Dir(d.path))
		}
		d.put(l, o.name, &value, "clusters", name, o.key)
	}
	if c.Port != nil {
		port := strconv.Itoa(*c.Port)
		d.put(l, "port", &port, "clusters", name, "port")
	}
	d.putBool(l, "read-only", c.ReadOnly, "clusters", name, "read_only")
	d.putBool(l, "privacy", c.Privacy, "clusters", name, "privacy")
	return l
}

func (d *document) put(l layer, name string, value *string, key ...string) {
	if value != nil {
		l[name] = setting{value: *value, where: d.where(key...), named: true}
	}
}

func (d *document) putBool(l layer, name string, value *bool, key ...string) {
	if value != nil {
		l[name] = setting{value: strconv.FormatBool(*value), where: d.where(key...), named: true}
	}
}
