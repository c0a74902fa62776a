package doctor

import (
	"cmp"
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/model"
)

// sudo reaches a host as the user who calls sudo there.
type sudo struct {
	way  host.Transport
	name string
}

// sudoOf strips the final "sudo -n" from a transport; ok is false if there is none.
func sudoOf(way host.Transport, name string) (s *sudo, ok bool) {
	at := len(way.Prefix) - 2
	if at < 0 || path.Base(way.Prefix[at]) != "sudo" || way.Prefix[at+1] != "-n" {
		return nil, false
	}
	way.Prefix = way.Prefix[:at]
	return &sudo{way, name}, true
}

func (s *sudo) run(ctx context.Context, argv ...string) (string, error) {
	out, err := s.way.Run(ctx, s.name, host.Command{Argv: argv, OnlyReads: true})
	if err != nil {
		return "", err
	}
	return strings.TrimSpace(string(out.Stdout)), nil
}

// locate finds a program in sudo's usual secure_path; one that the user's own PATH leads to might be theirs to replace.
const locate = `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; command -v "$1"`

// close returns gap with the rules that allow the denied commands, or OK if there are none.
func (s *sudo) close(ctx context.Context, gap Check, denied []host.Command) Check {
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
		if line, ok := rule(user, paths[program], c); ok {
			gap.Fix.Sudoers = append(gap.Fix.Sudoers, line)
		} else {
			unwritten = append(unwritten, model.Printable(program, 100))
		}
	}
	gap.Fix.Sudoers = slices.Compact(slices.Sorted(slices.Values(gap.Fix.Sudoers)))
	gap.Fix.Advice = "run doctor again: one command leads to the next. docs/reference/host-commands.md has all rules, also those of recover"
	if len(unwritten) > 0 {
		programs := strings.Join(slices.Compact(slices.Sorted(slices.Values(unwritten))), ", ")
		gap.Fix.Advice = "no rule for " + programs + " (not found, or not safe to write); " + gap.Fix.Advice
	}
	return gap
}

var (
	plainUser     = regexp.MustCompile(`^[a-z_][a-z0-9_.-]*$`)
	plainProgram  = regexp.MustCompile(`^(/[\w.+-]+)+$`)
	plainArgument = regexp.MustCompile(`^[\w./+%@,:=-]+$`)
	ofAProcess    = regexp.MustCompile(`^/proc/\d+/`)
)

// rule returns the sudoers line that allows exactly one command. Paths come from the server, so whatever sudoers might
// read as a wildcard or as syntax goes into a regular expression, quoted.
func rule(user, program string, c host.Command) (line string, ok bool) {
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
func isRoot(ctx context.Context, way host.Transport, name string) bool {
	if way.Logins == nil {
		return false
	}
	login, err := way.Logins.Access(ctx, name)
	return err == nil && login.NoRoot == nil
}
