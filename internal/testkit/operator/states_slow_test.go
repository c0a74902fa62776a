package operator

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// flushTime is far longer than any wait of the recovery.
const flushTime = 3 * time.Minute

// slowSteps gives the simulated hosts the long steps of large servers, and notes the harm that is done during them.
type slowSteps struct {
	mutex    sync.Mutex
	rsync    bool
	flushing string // the node whose process outlasts its stop
	until    time.Time

	killedAtWork bool
}

func (s *slowSteps) stage(e event) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if e.kind == rsync {
		s.rsync = true
		return
	}
	s.flushing, s.until = e.node, time.Now().Add(flushTime)
}

// loseAll is a power cut.
func (s *slowSteps) loseAll() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.flushing = ""
}

// around changes what galeratop is told by the hosts.
func (s *slowSteps) around(run transport.Through, dataDir func(string) string) transport.Through {
	return func(ctx context.Context, node string, argv []string, stdout, stderr io.Writer) (int, error) {
		var out strings.Builder
		exit, err := run(ctx, node, argv, &out, stderr)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		text := out.String()
		if s.rsync {
			text = strings.ReplaceAll(text, "method=mariabackup", "method=rsync")
		}
		if node == s.flushing && time.Now().Before(s.until) {
			if own := s.whileFlushing(strings.Join(argv, " "), text, dataDir(node)); own != text {
				text, exit = own, 0
			}
		}
		_, _ = io.WriteString(stdout, text)
		return exit, err
	}
}

func (s *slowSteps) whileFlushing(command, text, dataDir string) string {
	switch {
	case strings.HasPrefix(command, "ps "):
		return text + "77 Ssl mariadbd /usr/sbin/mariadbd\n"
	case command == "readlink /proc/77/cwd":
		return dataDir
	case command == "cat /proc/77/io":
		const form = "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: %d\n"
		return fmt.Sprintf(form, time.Now().UnixMicro())
	case strings.HasPrefix(command, "kill "), strings.HasPrefix(command, "systemctl kill"):
		s.killedAtWork, s.flushing = true, ""
	}
	return strings.ReplaceAll(text, "ActiveState=inactive", "ActiveState=deactivating")
}

// locksOnlyWriter reports whether an SST by rsync runs while no other node than its donor serves.
func (s *staged) locksOnlyWriter() bool {
	receives := func(node string) bool {
		return s.status(node) == nil && strings.Contains(s.run(node, "ps", "-A"), "wsrep_sst_")
	}
	serves := func(node string) bool { return s.status(node)["wsrep_local_state_comment"] == "Synced" }
	return s.slow.rsync && slices.ContainsFunc(threeNodes, receives) && !slices.ContainsFunc(threeNodes, serves)
}
