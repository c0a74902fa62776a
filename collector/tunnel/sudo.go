package tunnel

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/collector/host/sudoers"
)

// sudoRight is how a login becomes root.
type sudoRight struct {
	// NoRoot is why it gets no shell as root; nil if it does. sudo may still allow single commands.
	NoRoot error

	isRoot   bool
	password func() string // nil if none is needed; a function, so that it is never printed
}

const (
	sudoTopic    = "sudo"
	sudoAttempts = 3
	exitSSH      = 255
	// afterPassword drops the password if sudo has not read it, so that it never reaches the command.
	afterPassword = `while read -r line && [ "$line" != galeratop-input ]; do :; done; unset line; `
)

// Shell returns the command that runs a script, as root if that can be had, and what must precede the script's input.
func (r *sudoRight) Shell(script string) (argv []string, input string) {
	switch {
	case r.isRoot || r.NoRoot != nil:
		return []string{"sh", "-c", script}, ""
	case r.password == nil:
		return []string{"sudo", "-n", "-H", "sh", "-c", script}, ""
	}
	return []string{"sudo", "-S", "-H", "sh", "-c", afterPassword + script}, r.password() + "\ngaleratop-input\n"
}

// addSudo finds out once how the login becomes root. Each refusal may count towards locking the account.
func (h *hostLogin) addSudo(ctx context.Context, a *Access, name string) error {
	h.sudoMutex.Lock()
	defer h.sudoMutex.Unlock()
	if h.sudo == nil {
		right, err := h.trySudo(ctx, a, name)
		if err != nil {
			return err
		}
		h.sudo = right
	}
	a.sudoRight = *h.sudo
	return nil
}

func (h *hostLogin) trySudo(ctx context.Context, a *Access, name string) (*sudoRight, error) {
	const exitRoot, exitRefused = 42, 1
	code, err := a.try(ctx, `[ "$(id -u)" = 0 ] && exit 42; LC_ALL=C sudo -n -H sh -c :`, "")
	if code == 0 || code == exitRoot {
		return &sudoRight{isRoot: code == exitRoot}, nil
	}
	if code == exitRefused && strings.Contains(err.Error(), sudoers.NoTTY) { // no password would help
		return &sudoRight{NoRoot: fmt.Errorf("%w; %s", err, sudoers.NoTTYCure)}, nil
	}
	for attempt := 0; attempt < sudoAttempts && code == exitRefused; attempt++ {
		password, _ := h.prompts.answer(question{h.dir, "Password for sudo on " + name + ": "}, sudoTopic)
		if password == "" {
			break
		}
		code, err = a.try(ctx, "sudo -S -H sh -c :", password+"\n")
		if code == 0 {
			return &sudoRight{password: func() string { return password }}, nil
		}
	}
	if code == exitSSH || code < 0 {
		return nil, err
	}
	return &sudoRight{NoRoot: err}, nil
}

// try runs a script without single quotes. The error has its last words.
func (a *Access) try(ctx context.Context, script, input string) (code int, err error) {
	ctx, cancel := context.WithTimeout(ctx, unaskedTimeout)
	defer cancel()
	var said strings.Builder
	cmd := exec.CommandContext(ctx, a.Argv[0], slices.Concat(a.Argv[1:], []string{"sh -c '" + script + "'"})...)
	cmd.Stdin, cmd.Stderr, cmd.Env = strings.NewReader(input), &said, append(os.Environ(), a.Env...)
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setsid: true}, time.Second
	if err := cmd.Run(); err != nil {
		return cmd.ProcessState.ExitCode(), loginError(said.String(), err)
	}
	return 0, nil
}
