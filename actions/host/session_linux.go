package host

import "syscall"

// tieToParent makes a process end with this one. The end of its input is not enough: kubectl can lose it while it connects.
func tieToParent(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGKILL }
