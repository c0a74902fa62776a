package tunnel

import (
	"context"
	"os/exec"
	"slices"
	"strings"
)

// Choose begins the login to a host that has several names, and returns the one that it goes by: a cluster may list
// addresses where the person's ssh knows names. If ssh has no settings for any, the host gets those of sibling.
func (l *Logins) Choose(ctx context.Context, names []string, sibling string) string {
	usual := l.settings(ctx, "galeratop.invalid")
	var keyed []string
	for _, name := range names {
		own := l.settings(ctx, name)
		if own.login != usual.login {
			return name
		}
		if exec.CommandContext(ctx, "ssh-keygen", "-F", name).Run() == nil {
			keyed = append(keyed, name)
		}
	}
	name := append(keyed, names...)[0]
	if theirs := l.settings(ctx, sibling); theirs.login != usual.login && !theirs.pinned {
		l.begin(name, sibling, "-o", "HostName="+name)
	}
	return name
}

// hostSettings are what the configuration of ssh says about a name.
type hostSettings struct {
	login  string // the lines that decide where ssh logs in, and as whom
	pinned bool   // they fit no other host
}

func (l *Logins) settings(ctx context.Context, name string) (s hostSettings) {
	text, _ := exec.CommandContext(ctx, "ssh", slices.Concat(l.options, []string{"-G", "--", name})...).Output()
	var login strings.Builder
	for line := range strings.Lines(string(text)) {
		switch key, value, _ := strings.Cut(strings.TrimSpace(line), " "); key {
		case "hostname":
			login.WriteString(strings.ReplaceAll(line, strings.ToLower(name), "%h"))
		case "user", "port", "identityfile", "proxyjump":
			login.WriteString(line)
		case "proxycommand", "hostkeyalias":
			login.WriteString(line)
			s.pinned = s.pinned || !strings.Contains(value, "%h")
		}
	}
	s.login = login.String()
	return s
}
