package actions

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/galeratop/galeratop/internal/bounded"
)

// maxAuditLine is in bytes. The log itself has no limit, since it is read line by line.
const maxAuditLine = 64 << 20

// ReadLog reads the log for display; no decision may depend on it. Incomplete lines are skipped, and a missing log
// counts as empty.
func (a *Audit) ReadLog(cluster string) (*History, error) {
	h := &History{}
	err := a.Each(func(line *AuditLine) {
		if line.Cluster == cluster {
			h.add(line)
		}
	})
	if err != nil {
		return nil, err
	}
	return h, nil
}

// Each calls do for every line of the log, oldest first.
func (a *Audit) Each(do func(*AuditLine)) error {
	f, err := os.Open(a.Path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, maxAuditLine)
	for lines.Scan() {
		var line AuditLine
		if json.Unmarshal(bytes.TrimSpace(lines.Bytes()), &line) == nil && line.Version == AuditVersion {
			do(&line)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%s has a line that is %w", a.Path, &bounded.TooLargeError{Limit: maxAuditLine})
	}
	return lines.Err()
}
