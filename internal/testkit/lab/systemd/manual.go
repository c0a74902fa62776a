//go:build linux

package systemd

import (
	"context"
	"os/exec"
)

// Example returns the first block of code on a page of the manual that contains mark, or "".
func Example(page, mark string) string { return example(page, mark) }

// Visitor returns a command that runs a program of this machine in the workstation's network.
func (l *Lab) Visitor(ctx context.Context, argv ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "nsenter", append([]string{"--net", "--target", l.hub}, argv...)...)
}
