package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/model"
)

// sudo reaches a host as the user who calls sudo there.
type sudo struct {
	way       transport.Transport
	name      string
	byProgram bool           // host_command ends in sudoers.Program
	rules     []sudoers.Rule // the manual's for this host, and what else was refused
}

// sudoOf strips the final "sudo -n" from a transport; ok is false if there is none.
func sudoOf(way transport.Transport, name string) (s *sudo, ok bool) {
	at, byProgram := len(way.Prefix)-2, slices.Contains(way.Prefix, sudoers.Program)
	if byProgram {
		at--
	}
	if at < 0 || path.Base(way.Prefix[at]) != "sudo" || way.Prefix[at+1] != "-n" {
		return nil, false
	}
	way.Prefix = way.Prefix[:at]
	return &sudo{way: way, name: name, byProgram: byProgram}, true
}

func (s *sudo) run(ctx context.Context, argv ...string) (string, error) {
	out, err := s.way.Run(ctx, s.name, transport.Command{Argv: argv, OnlyReads: true})
	if err != nil {
		return "", err
	}
	return strings.TrimSpace(string(out.Stdout)), nil
}

// locate finds a program in sudo's usual secure_path; one that the user's own PATH leads to might be theirs to replace.
// Not "command -v": it answers with the shell's own test and kill.
const locate = `for d in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin; do
  case $1 in /*) p=$1;; *) p=$d/$1;; esac; [ -x "$p" ] && echo "$p" && exit
done`

// close returns gap with the rules that allow the denied commands, or OK if there are none.
func (s *sudo) close(ctx context.Context, gap Check, denied []transport.Command) Check {
	if len(denied) == 0 {
		return Check{ID: gap.ID, Status: OK, Text: gap.Text}
	}
	user, _ := s.run(ctx, "id", "-un") // without it, or without a path, there is no rule
	paths := map[string]string{}
	var unwritten []string
	for _, c := range denied {
		program := c.Argv[0]
		if _, known := paths[program]; !known {
			paths[program], _ = s.run(ctx, "sh", "-c", locate, "sh", program)
		}
		if line, ok := s.ruleFor(user, paths[program], c); ok {
			gap.Fix.Sudoers = append(gap.Fix.Sudoers, line)
		} else {
			unwritten = append(unwritten, model.Printable(program, 100))
		}
	}
	gap.Fix.Sudoers = slices.Compact(slices.Sorted(slices.Values(gap.Fix.Sudoers)))
	gap.Fix.Advice = "run doctor again: one command leads to the next. docs/reference/host-commands.md has all rules, also those of recover"
	if plainUser.MatchString(user) && (s.byProgram || !s.knowsPatterns(ctx)) {
		gap.Fix.Sudoers = []string{sudoers.Line(user)}
		gap.Fix.Advice = "doctor --sudoers NODE prints a script that installs this program and rule, with that host's paths"
	}
	if len(unwritten) > 0 {
		programs := strings.Join(slices.Compact(slices.Sorted(slices.Values(unwritten))), ", ")
		gap.Fix.Advice = "no rule for " + programs + " (not found, or not safe to write); " + gap.Fix.Advice
	}
	return gap
}

var sudoVersion = regexp.MustCompile(`^Sudo version ([0-9.]+)`)

// knowsPatterns reports whether sudoers may have regular expressions. Those of sudo-rs may not.
func (s *sudo) knowsPatterns(ctx context.Context) bool {
	text, _ := s.run(ctx, "sudo", "-V")
	found := sudoVersion.FindStringSubmatch(text)
	return found != nil && model.ParseRelease(found[1]) >= model.ParseRelease("1.9.10")
}

// ruleFor is rule, with the manual's pattern for a command that differs from time to time.
func (s *sudo) ruleFor(user, program string, c transport.Command) (line string, ok bool) {
	line, ok = rule(user, program, c)
	switch i := slices.IndexFunc(s.rules, func(r sudoers.Rule) bool { return r.Allows(c.As, c.Argv) }); {
	case !ok:
	case i < 0:
		s.rules = append(s.rules, sudoers.Exactly(c.As, c.Argv...))
	case s.rules[i].Varies:
		line = fmt.Sprintf("%s ALL = (%s) NOPASSWD: %s ^%s$", user, s.rules[i].As, program, s.rules[i].Arguments)
	}
	return line, ok
}

// fitRules takes the host's paths from its server, or else from the reading: without rules, little can be read.
func (s *sudo) fitRules(ctx context.Context, facts host.Facts, r *inventory.Reading) {
	dir := path.Clean(cmp.Or(facts.DataDir, r.State.DataDir.Value.Path))
	resolved, _ := s.run(ctx, "readlink", "-f", "--", dir)
	h := sudoers.Host{
		DataDirs: []string{dir, cmp.Or(resolved, dir)}, ErrorLog: cmp.Or(facts.LogError, r.State.Log.Value.Source),
		Provider: facts.Provider, User: facts.User, Unit: cmp.Or(facts.Unit, r.Service.Unit),
		MySQL: facts.Flavour == model.FlavourPXC || facts.Flavour == model.FlavourMySQL,
	}
	if h.ErrorLog != "" && !path.IsAbs(h.ErrorLog) {
		h.ErrorLog = path.Join(dir, h.ErrorLog)
	}
	for _, file := range slices.Concat(r.State.Data.Value.Elsewhere, r.State.Data.Value.Missed) {
		if !strings.HasPrefix(file, r.State.Data.Value.Dir+"/") {
			h.Elsewhere = append(h.Elsewhere, path.Dir(file))
		}
	}
	s.rules = sudoers.For(h)
	shown, _ := s.run(ctx, "systemctl", "show", "--property=EnvironmentFiles", "--", cmp.Or(h.Unit, "mariadb"))
	for _, found := range environmentFile.FindAllStringSubmatch(shown, -1) {
		s.rules = append(s.rules, sudoers.Exactly("", "cat", found[1]), sudoers.Exactly("", "ls", "-1", path.Dir(found[1])))
	}
}

var environmentFile = regexp.MustCompile(`EnvironmentFiles?=(/[\w./-]+) `)

// refused asks sudo which of some commands it would refuse, without running them.
func (s *sudo) refused(ctx context.Context, commands []transport.Command) (denied []transport.Command, _ error) {
	for _, c := range commands {
		ask := []string{"sudo", "-n", "-l", "--"}
		if s.byProgram {
			ask = []string{"sudo", "-n", sudoers.Program, "-l", "-u", cmp.Or(c.As, "root")}
		} else if c.As != "" {
			ask = slices.Insert(ask, 3, "-u", c.As)
		}
		_, err := s.run(ctx, append(ask, c.Argv...)...)
		e, ok := errors.AsType[*transport.Error](err)
		if ok && slices.Contains([]transport.Kind{transport.Failed, transport.Denied, transport.Missing}, e.Kind) {
			denied = append(denied, c)
		} else if err != nil {
			return nil, err
		}
	}
	return denied, nil
}

// Installer returns the script that sets up sudoers.Program on a node's host.
func (d *Doctor) Installer(ctx context.Context, n *model.Node) (string, error) {
	_, s := d.hostAndSudo(ctx, n)
	if s == nil {
		return "", errors.New("its host must be reached by a host_command that ends in sudo -n; doctor says what is missing")
	}
	user, err := s.run(ctx, "id", "-un")
	if !plainUser.MatchString(user) {
		return "", cmp.Or(err, fmt.Errorf("no rule can be written for the account %q", user))
	}
	return sudoers.Installer(user, s.rules), nil
}

var (
	plainUser     = regexp.MustCompile(`^[a-z_][a-z0-9_.-]*$`)
	plainProgram  = regexp.MustCompile(`^(/[\w.+-]+)+$`)
	plainArgument = regexp.MustCompile(`^[\w./+%@,:=-]+$`)
	ofAProcess    = regexp.MustCompile(`^/proc/\d+/`)
)

// rule returns the sudoers line that allows exactly one command. Paths come from the server, so whatever sudoers might
// read as a wildcard or as syntax goes into a regular expression, quoted.
func rule(user, program string, c transport.Command) (line string, ok bool) {
	as, args := cmp.Or(c.As, "root"), c.Argv[1:]
	text := strings.Join(args, " ")
	if !plainUser.MatchString(user) || !plainUser.MatchString(as) || !plainProgram.MatchString(program) {
		return "", false
	}
	// A dollar sign would end the expression for sudo's parser.
	if model.Printable(text, 4096) != text || strings.ContainsAny(text, "$#") {
		return "", false
	}
	switch {
	case len(args) == 0:
		text = `""`
	case ofAProcess.MatchString(text) || slices.ContainsFunc(args, func(a string) bool { return !plainArgument.MatchString(a) }):
		text = "^" + ofAProcess.ReplaceAllLiteralString(regexp.QuoteMeta(text), "/proc/[0-9]+/") + "$"
	default:
		text = strings.NewReplacer(",", `\,`, ":", `\:`, "=", `\=`).Replace(text)
	}
	return user + " ALL = (" + as + ") NOPASSWD: " + program + " " + text, true
}

// isRoot reports whether --ssh has a shell as root on a host, so that no rule is needed.
func isRoot(ctx context.Context, way transport.Transport, name string) bool {
	return remote.NoRoot(ctx, way, name) == nil
}
