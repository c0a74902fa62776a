package host

import (
	"cmp"
	"context"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// Unit describes what the service manager passes to the server.
type Unit struct {
	Name string `json:"name"` // "" where no unit starts the server, as in a container
	// User is who the server runs and reads its option files as; "" for root.
	User string `json:"user,omitempty"`
	// Arguments are the options on the server's command line, in their order.
	Arguments []Argument `json:"arguments,omitempty"`
	// Script is a custom start script, which may add unknown options.
	Script string `json:"script,omitempty"`
	// Command says whose command line the arguments are where there is no unit: "the container db1".
	Command string `json:"command,omitempty"`
	// Contained means that this is a container's, which cannot be changed but by creating the container anew.
	Contained bool `json:"contained,omitempty"`

	// Positionless means that it starts a crashed server without recovering its position.
	Positionless bool `json:"-"`
}

// Argument is an option on the server's command line.
type Argument struct {
	Text string `json:"text"` // --wsrep-new-cluster
	From string `json:"from"` // where it is set
	// Transient means it is set for a single start, and remains only after an interruption.
	Transient bool `json:"passing,omitempty"`

	variable string // of a container's environment that stands for it
	undo     string // the command that removes a transient one, if that is known
}

// bootstraps reports whether the option bootstraps a cluster. The server also accepts unambiguous abbreviations.
func (a *Argument) bootstraps() bool {
	name, value := readOption(strings.TrimPrefix(a.Text, "--"))
	on, known := model.ParseBool(value)
	return abbreviates(name, "wsrep_new_cluster", "wsrep_ne") && (on || !known) ||
		abbreviates(name, "wsrep_cluster_address", "wsrep_cluster_a") && settings.IsBootstrapAddress(unquoted(value))
}

// cause returns what somebody has written to pass the option.
func (a *Argument) cause() string { return cmp.Or(a.variable, a.Text) }

func abbreviates(name, whole, least string) bool {
	return strings.HasPrefix(whole, name) && strings.HasPrefix(name, least)
}

// BootstrapArgument returns the first option that bootstraps a cluster, or nil.
func (u *Unit) BootstrapArgument() *Argument {
	for i := range u.Arguments {
		if u.Arguments[i].bootstraps() {
			return &u.Arguments[i]
		}
	}
	return nil
}

// Cure says how to keep the next start from bootstrapping.
func (u *Unit) Cure() string {
	switch {
	case u.BootstrapArgument() == nil || u.Command == "":
		return "correct that first"
	case u.Contained:
		return "create its container anew, on the same volumes, without " + u.BootstrapArgument().cause()
	}
	return "start it without " + u.BootstrapArgument().cause() + " next time"
}

// OwnUnit returns the database unit this process runs in, as in ExecStartPre, or "".
func OwnUnit() string {
	text, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return ""
	}
	return unitIn(string(text))
}

// unitIn finds the unit in a list of control groups.
func unitIn(text string) string {
	for line := range strings.Lines(text) {
		name, is := strings.CutSuffix(path.Base(strings.TrimSpace(line)), ".service")
		if is && (strings.HasPrefix(name, "mariadb") || strings.HasPrefix(name, "mysql")) {
			return name
		}
	}
	return ""
}

// WithUnit adds the unit's server arguments to the facts, except those that BootstrapArgument reports.
func (f Facts) WithUnit(u *Unit) Facts {
	f.Contained, f.Arguments = u.Contained, slices.Clip(f.Arguments)
	for i := range u.Arguments {
		a := &u.Arguments[i]
		switch name, value := readOption(strings.TrimPrefix(a.Text, "--")); {
		case a.bootstraps(), strings.HasPrefix(name, "wsrep_start_position"), strings.HasPrefix(name, "wsrep_recover"):
		case name == "defaults_file":
			f.DefaultsFile = cmp.Or(f.DefaultsFile, cleanPath(value))
		case name == "defaults_group_suffix":
			f.GroupSuffix = value
		case name == "defaults_extra_file", name == "no_defaults":
			f.Arguments = slices.Insert(f.Arguments, 0, a.Text) // must come first
		case name == "datadir":
			f.DataDir = cmp.Or(f.DataDir, value)
		default:
			f.Arguments = append(f.Arguments, a.Text)
		}
	}
	return f
}

var showUnit = []string{"systemctl", "show", "--no-pager", "--property=Id,LoadState,User,Environment,EnvironmentFiles,ExecStart"}

var unitForm = lazy.Regexp(`^[A-Za-z0-9_][A-Za-z0-9_.@:\\-]*$`)

// IsUnitName reports whether a word is the name of a unit, and safe as an argument.
func IsUnitName(word string) bool { return unitForm().MatchString(word) }

// ReadUnit asks a host's service manager what it would start the server with.
func ReadUnit(ctx context.Context, w transport.Transport, name string, facts Facts) Part[Unit] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	return r.unit()
}

// unit reads the server's unit, including drop-ins and environment files.
func (r *Reader) unit() Part[Unit] {
	if c, err := r.container(); err != nil {
		return unknownErr[Unit](err)
	} else if c != nil {
		return known(containerUnit(c))
	}
	return r.hostUnit()
}

func (r *Reader) hostUnit() Part[Unit] {
	names := UnitNames[r.facts.Flavour]
	if r.facts.Unit != "" {
		names = []string{r.facts.Unit}
	}
	switch {
	case names == nil:
		return unknown[Unit]("the server type is not known")
	case !IsUnitName(names[0]):
		return unknown[Unit](quote.Shell(names[0]) + " is not the name of a unit")
	}
	text, err := r.run(append(slices.Clone(showUnit), names...)...)
	if err != nil {
		if booted, known := r.systemd(); known && !booted {
			return r.withoutUnit()
		}
		return unknownErr[Unit](err)
	}
	var u Unit
	for _, block := range slices.Compact(strings.Split(strings.TrimSpace(text), "\n\n")) { // aliases repeat their unit
		is := properties(block)
		if first(is["LoadState"]) != "loaded" || first(is["Id"]) == BootstrapUnit {
			continue
		}
		if err := r.addUnit(&u, is); err != nil {
			return unknownErr[Unit](err)
		}
	}
	if u.Name == "" {
		return r.withoutUnit()
	}
	return known(u)
}

// systemd reports whether the host was booted with systemd, which creates /run/systemd/system.
func (r *Reader) systemd() (booted, known bool) {
	names, err := r.run("ls", "-1", "/run/systemd")
	if err != nil {
		kind := transport.KindOf(err)
		return false, kind == transport.Failed || kind == transport.Missing
	}
	return slices.Contains(strings.Split(names, "\n"), "system"), true
}

// properties reads a block of systemctl show; some properties have several lines.
func properties(block string) map[string][]string {
	is := map[string][]string{}
	for line := range strings.Lines(block) {
		key, value, _ := strings.Cut(strings.TrimRight(line, "\r\n"), "=")
		if key == "EnvironmentFile" { // systemd before 240
			key = "EnvironmentFiles"
		}
		is[key] = append(is[key], value)
	}
	return is
}

func first(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[0]
}

// addUnit adds one unit's arguments. Every loaded unit counts, since any of them might be started.
func (r *Reader) addUnit(u *Unit, is map[string][]string) error {
	name := strings.TrimSuffix(first(is["Id"]), ".service")
	if u.Name == "" {
		u.Name, u.User = name, first(is["User"])
	}
	env, err := r.environment(is)
	if err != nil {
		return err
	}
	for _, v := range env {
		switch v.name {
		case "MYSQL_GROUP_SUFFIX", "MARIADB_GROUP_SUFFIX":
			u.Arguments = append(u.Arguments, Argument{Text: "--defaults-group-suffix=" + unquoted(v.value), From: v.from})
		case "MYSQL_HOME", "MARIADB_HOME":
			u.Script = "option files in " + v.value
		}
	}
	for _, line := range is["ExecStart"] {
		_, line, _ = strings.Cut(line, "argv[]=")
		line, _, _ = strings.Cut(line, " ; ignore_errors=")
		if r.facts.Flavour == model.FlavourPXC && line == pxcInitScript+" start" {
			continue
		}
		at := serverWord().FindStringIndex(line)
		if at == nil {
			u.Script, _, _ = strings.Cut(line, " ")
			for _, v := range env {
				u.Arguments = append(u.Arguments, v.arguments()...)
			}
			continue
		}
		u.Positionless = u.Positionless || (u.Name == name && !passesPosition().MatchString(line))
		u.Arguments = append(u.Arguments, env.expand(line[at[1]:], "the unit "+name)...)
	}
	return nil
}

// passesPosition matches the ways in which a unit gives the server its recovered position.
var passesPosition = lazy.Regexp(`(?i)galera.recovery|start.position|mysqld_recover|d[-_]safe`)

// serverWord matches the server binary or its packaged wrapper in a command line.
var serverWord = lazy.Regexp(`(^|[\s/])(mariadbd|mysqld)(-safe|_safe)?(\s|$)`)

// variable is one variable of the unit's environment.
type variable struct {
	name, value string
	from        string
	transient   bool
	undo        string // see Argument
}

func (v *variable) arguments() []Argument {
	var out []Argument
	for word := range strings.FieldsSeq(v.value) {
		word = strings.TrimPrefix(unquoted(word), "$")
		if strings.HasPrefix(word, "--") && !secret.InArgument(word) {
			out = append(out,
				Argument{Text: model.Printable(word, lineLimit), From: v.from, Transient: v.transient, undo: v.undo})
		}
	}
	return out
}

type environment []*variable

// set adds or replaces a variable.
func (e *environment) set(v *variable) {
	*e = append(slices.DeleteFunc(*e, func(old *variable) bool { return old.name == v.name }), v)
}

var variableForm = lazy.Regexp(`\$(\w+|\{\w+\})`)

// expand returns the options of a command line, with variables expanded.
func (e environment) expand(line, from string) []Argument {
	var out []Argument
	for word := range strings.FieldsSeq(line) {
		name := strings.Trim(variableForm().FindString(word), "${}")
		if name == "" {
			literal := variable{value: word, from: from}
			out = append(out, literal.arguments()...)
			continue
		}
		for _, v := range e {
			if v.name == name {
				whole := *v
				whole.value = variableForm().ReplaceAllLiteralString(word, v.value)
				out = append(out, whole.arguments()...)
			}
		}
	}
	return out
}

// environment returns the server's environment: systemd's own, overridden by the unit's, overridden by its environment
// files.
func (r *Reader) environment(is map[string][]string) (environment, error) {
	var env environment
	if r.facts.Environ != nil {
		// This process runs in the unit, so systemd has already merged them.
		for _, text := range r.facts.Environ {
			name, value, _ := strings.Cut(text, "=")
			env.set(&variable{name, value, name + " in the unit's environment", true, ""})
		}
		return env, nil
	}
	own, err := r.run("systemctl", "show-environment")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(own) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		from := "systemd's environment, variable " + name + ": a bootstrap script is running or was interrupted"
		env.set(&variable{name, value, from, true, "systemctl unset-environment " + quote.Shell(name)})
	}
	for _, text := range quote.SplitShell(first(is["Environment"]), "").Words {
		name, value, _ := strings.Cut(text, "=")
		env.set(&variable{name, value, name + " in the unit's environment", false, ""})
	}
	for _, text := range is["EnvironmentFiles"] {
		file, _, _ := strings.Cut(text, " (ignore_errors=")
		if err := r.environmentFile(&env, file); err != nil {
			return nil, err
		}
	}
	return env, nil
}
