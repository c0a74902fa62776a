package tunnel

import (
	"context"
	"os/exec"
	"slices"
	"strings"
)

// Known returns the names that ssh has settings for, and then those whose host key it has: a cluster may list addresses
// where the person's ssh knows names.
func (l *Logins) Known(ctx context.Context, names []string) []string {
	usual := l.settings(ctx, "galeratop.invalid")
	var configured, keyed []string
	for _, name := range names {
		if l.settings(ctx, name).login != usual.login {
			configured = append(configured, name)
		} else if exec.CommandContext(ctx, "ssh-keygen", "-F", name).Run() == nil {
			keyed = append(keyed, name)
		}
	}
	return append(configured, keyed...)
}

// Like begins the login to a host. If ssh has no settings for it, it gets those of sibling.
func (l *Logins) Like(ctx context.Context, name, sibling string) {
	usual, theirs := l.settings(ctx, "galeratop.invalid"), l.settings(ctx, sibling)
	lends := theirs.login != usual.login && !theirs.pinned
	if lends && l.settings(ctx, name).login == usual.login {
		l.begin(name, sibling, "-o", "HostName="+name)
	}
}

// Through begins a login to a host that only sibling reaches, and returns its name. Keys and passwords stay here, and
// ssh checks the host's key as ever.
func (l *Logins) Through(ctx context.Context, name, sibling string) (login string) {
	destination := sibling
	if l.settings(ctx, sibling).aliased {
		destination = name
	}
	jump := "ProxyCommand=" + l.begin(sibling, sibling).ProxyCommand()
	login = name + " through " + sibling
	l.begin(login, destination, "-o", jump, "-o", "HostName="+name)
	return login
}

// hostSettings are what the configuration of ssh says about a name.
type hostSettings struct {
	login   string // the lines that decide where ssh logs in, and as whom
	aliased bool   // its host key goes by a name that fits no other host
	pinned  bool   // they fit no other host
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
			s.aliased = s.aliased || key == "hostkeyalias"
		}
	}
	s.login = login.String()
	return s
}
