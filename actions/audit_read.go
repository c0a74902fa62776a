package actions

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
)

// Logged reads the log, for people: nothing is decided by it. Lines that are torn are skipped; no log is an empty one.
func (a *Audit) Logged(cluster string) (*History, error) {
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

// Each goes through the lines of the log, the oldest first.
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
