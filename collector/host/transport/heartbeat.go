package transport

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
)

// If a workstation vanishes, sshd may keep its sessions for hours. So on the host, a filter stands before the input of
// each lock, shell and relay, and ends that input when nothing has come for a while. It runs before the sudo of
// host_command, so the command and its rule in sudoers know nothing of it. Each line is an argument for printf %b, and
// an empty one is a heartbeat.

// Tests shorten these. The limit is that after which our own ssh gives up.
var (
	heartbeatInterval = 5 * time.Second
	heartbeatLimit    = 30 * time.Second
)

// endOfInput tells an owner that is done from one that has died. No data is written like this.
const endOfInput = `\q`

// awaitSteps waits for the commands that run in a frame just now. Later ones are somebody else's.
var awaitSteps = `step="LANGUAGE PATH; .*; exit .code$"; steps=$(grep -lsz "$step" /proc/[0-9]*/cmdline); ` +
	`while grep -qsz "$step" /dev/null $steps; do sleep 1; done`

// behindFilter returns a script that runs a line behind the filter. If the owner is gone, the input ends after the
// script linger. Only bash is sure to read with a time limit, and the transfer scripts of every server need it. The
// filter is ended by SIGURG, which harms nobody who may have got its process id.
func behindFilter(line, linger string) string {
	filter := `trap exit URG; echo $$; while IFS= read -r $1 data; do ` +
		`[ "$data" = "` + endOfInput + `" ] && exit; printf %b "$data" || exit; done; ` + linger
	return fmt.Sprintf(`shell=sh limit=; command -v bash >/dev/null && shell="bash --posix" limit="-t %.0f"; `+
		`$shell -c %s sh "$limit" 2>/dev/null | { read -r filter; %s; c=$?; kill -s URG $filter 2>/dev/null; exit $c; }`,
		heartbeatLimit.Seconds(), quote.Shell(filter), line)
}

// feedFilter passes input on to the filter after a preamble, and sends a heartbeat whenever there is none.
func feedFilter(filter io.WriteCloser, preamble string, input *os.File, interval time.Duration) {
	defer func() { _ = filter.Close() }()
	_, err := io.WriteString(filter, preamble)
	for data := make([]byte, 4096); err == nil; {
		_ = input.SetReadDeadline(time.Now().Add(interval))
		n, readErr := input.Read(data)
		if readErr != nil && !errors.Is(readErr, os.ErrDeadlineExceeded) {
			_, _ = io.WriteString(filter, endOfInput+"\n")
			return
		}
		_, err = filter.Write(filterLine(data[:n]))
	}
}

func filterLine(data []byte) (line []byte) {
	for _, b := range data {
		if b < ' ' || b > '~' || b == '\\' {
			line = fmt.Appendf(line, `\0%03o`, b)
		} else {
			line = append(line, b)
		}
	}
	return append(line, '\n')
}
