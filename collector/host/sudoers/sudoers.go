// Package sudoers has the one list of commands that galeratop needs root for, fits it to a host's paths, and
// installs it behind a program for a sudo that knows no regular expressions. The manual prints the same list.
package sudoers

import (
	"cmp"
	_ "embed"
	"path"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
)

// Program checks a command against the list, and runs it.
const Program = "/usr/local/sbin/galeratop-run"

// What sudo says under requiretty, and what to do about it.
const (
	NoTTY     = "you must have a tty to run sudo"
	NoTTYCure = `sudoers has requiretty: add "Defaults:USER !requiretty" for your login with visudo`
)

var (
	//go:embed mariadb.sudoers
	forMariaDB string
	//go:embed pxc.sudoers
	forPXC string
	//go:embed galeratop-run.sh
	programText string
)

// Rule allows a program with some arguments.
type Rule struct {
	As, Program string
	Arguments   string // an extended regular expression
	Varies      bool   // a literal rule would not do
}

// Exactly returns the rule for one command. as is "" for root.
func Exactly(as string, argv ...string) Rule {
	return Rule{As: cmp.Or(as, "root"), Program: argv[0], Arguments: regexp.QuoteMeta(strings.Join(argv[1:], " "))}
}

func (r Rule) pattern() string {
	return strings.TrimSpace(regexp.QuoteMeta(r.As+" "+r.Program) + " " + r.Arguments)
}

// Allows reports whether the rule covers a command.
func (r Rule) Allows(as string, argv []string) bool {
	matches, _ := regexp.MatchString("^"+r.pattern()+"$", cmp.Or(as, "root")+" "+strings.Join(argv, " "))
	return matches
}

// Host is where a host differs from the manual. Empty fields do not.
type Host struct {
	DataDirs           []string // as configured, and without links
	Elsewhere          []string // directories with logs or tables
	ErrorLog, Provider string
	Unit, User         string
	MySQL              bool // and not MariaDB
}

var (
	ruleForm = regexp.MustCompile(`/usr/s?bin/(\S+) (.*?)(?:, |$)`)
	// plain keeps what a server has reported from meaning anything to sudoers, a shell or a regular expression.
	plain = regexp.MustCompile(`^[\w./@-]+$`)
)

// For returns the manual's rules with the paths of a host.
func For(h Host) (rules []Rule) {
	text := forMariaDB
	if h.MySQL {
		text += forPXC
	}
	as := "root"
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, "Cmnd_Alias") {
			as = "root"
			if strings.Contains(line, "_SERVER") || strings.Contains(line, "_EDIT") {
				as = cmp.Or(h.User, "mysql")
			}
		}
		for _, found := range ruleForm.FindAllStringSubmatch(line, -1) {
			for _, dir := range h.DataDirs {
				rules = lists.AppendNew(rules, h.fit(parse(as, found[1], found[2]), dir))
			}
		}
	}
	return rules
}

func parse(as, program, arguments string) Rule {
	arguments = strings.NewReplacer(`\,`, ",", `\=`, "=", `""`, "").Replace(arguments)
	if pattern, ok := strings.CutPrefix(arguments, "^"); ok {
		return Rule{As: as, Program: program, Arguments: strings.TrimSuffix(pattern, "$"), Varies: true}
	}
	return Exactly(as, program, arguments)
}

func (h Host) fit(r Rule, dir string) Rule {
	const end = "\n"
	var pairs []string
	replace := func(usual, own, after string) {
		if plain.MatchString(own) {
			pairs = append(pairs, usual+after, regexp.QuoteMeta(own)+after)
		}
	}
	if path.IsAbs(dir) {
		replace("/var/lib/mysql", dir, "")
		replace("/var/lib", path.Dir(dir), end)
	}
	if dirs := h.elsewhere(); dirs != "" {
		pairs = append(pairs, "(/var/log/mysql)", dirs)
	}
	replace(`/var/log/mysql/error\.log`, h.ErrorLog, "")
	replace(`/usr/lib(/galera)?/libgalera_smm\.so`, h.Provider, "")
	replace("mariadb", h.Unit, end)
	replace("mariadb", strings.TrimSuffix(h.Unit, ".service"), `\.service\.d`)
	r.Arguments = strings.TrimSuffix(strings.NewReplacer(pairs...).Replace(r.Arguments+end), end)
	return r
}

// elsewhere returns a pattern for those directories, or "". A wider one would let links lead a copy anywhere.
func (h Host) elsewhere() string {
	var dirs []string
	for _, dir := range h.Elsewhere {
		if plain.MatchString(dir) && path.IsAbs(dir) {
			dirs = lists.AppendNew(dirs, regexp.QuoteMeta(dir))
		}
	}
	if dirs == nil {
		return ""
	}
	return "(" + strings.Join(dirs, "|") + ")"
}

// Line returns the one rule of sudoers that lets an account run Program.
func Line(account string) string { return account + " ALL = (root) NOPASSWD: " + Program }

// Installer returns a script for root that installs Program for an account, and adds rules to its list.
func Installer(account string, rules []Rule) string {
	var list strings.Builder
	for _, r := range rules {
		list.WriteString(r.pattern() + "\n")
	}
	return `#!/bin/sh
# Read this, and run it as root on the host. Then add "` + Program + `" to the end of host_command.
set -eu
umask 022
cat >` + Program + ` <<'END'
` + programText + `END
chmod 755 ` + Program + `

touch /etc/galeratop-run.list
LC_ALL=C sort -u -o /etc/galeratop-run.list /etc/galeratop-run.list - <<'END'
` + list.String() + `END

echo '` + Line(account) + `' >/etc/sudoers.d/galeratop-run
chmod 440 /etc/sudoers.d/galeratop-run
`
}
