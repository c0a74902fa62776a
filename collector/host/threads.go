package host

import (
	"context"
	"strconv"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// ReadThreads returns the state of each thread of a process, and where it waits in the kernel. Without ps, or without
// the right to run it as root, it is what /proc tells any user.
func ReadThreads(ctx context.Context, w transport.Transport, name, pid string) (string, error) {
	if _, err := strconv.ParseUint(pid, 10, 32); err != nil {
		return "", &transport.Error{Host: name, Kind: transport.BadName, Text: "its process is not known"}
	}
	out, err := w.Run(ctx, name, transport.Reading("ps", "-L", "-o", "tid,stat,pcpu,wchan:40,comm", "-p", pid))
	if err == nil {
		return string(out.Stdout), nil
	}
	s, err := w.Open(ctx, name)
	if err != nil {
		return "", err
	}
	defer s.Close()
	tasks := "/proc/" + pid + "/task/*/"
	return s.Grep(ctx, transport.Search{Pattern: "^(Name|State):|^[a-z_]+$", Glob: tasks + "status " + tasks + "wchan"})
}
