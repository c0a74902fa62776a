package transport

import "syscall"

// tieToParent makes a process end with this one, which can then no longer time it out. A kubectl that is connecting
// notices neither that its input has ended nor that nobody reads its output.
func tieToParent(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGKILL }
