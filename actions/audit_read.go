package actions

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
)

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
	lines := bufio.NewReader(f)
	for {
		text, err := lines.ReadBytes('\n')
		var line AuditLine
		if json.Unmarshal(bytes.TrimSpace(text), &line) == nil && line.Version == AuditVersion {
			do(&line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
