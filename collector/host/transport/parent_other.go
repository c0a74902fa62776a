//go:build !linux

package transport

import "syscall"

// tieToParent does nothing: only Linux tells a process that its parent has ended.
func tieToParent(*syscall.SysProcAttr) {}
