package errorlog

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// This file keeps what a server's vendor asks for after a hang, which is gone once the server is stopped.

// Evidence is the evidence of one hang. Texts are kept as lines, so that the file can be read as it is.
type Evidence struct {
	Cluster string    `json:"cluster"`
	Node    string    `json:"node"` // name
	At      time.Time `json:"at"`
	Missing []string  `json:"missing,omitempty"` // what could not be read, and why
	// Processes are from ProcessesAt, which is the time of the last sample if the server did not answer.
	ProcessesAt time.Time       `json:"processes_at,omitzero"`
	Processes   []model.Process `json:"processes,omitempty"`
	InnoDB      []string        `json:"innodb_status,omitempty"`
	Threads     []string        `json:"threads,omitempty"`
	Log         []string        `json:"log,omitempty"`
}

// The bounds of what is kept.
const (
	MostProcesses = 1000
	mostBytes     = 512 << 10 // of each text
	longestLine   = 1000
	mostLogLines  = 400
	mostFiles     = 20
)

// EvidenceDir returns where records are kept, given the path of the audit log.
func EvidenceDir(audit string) string { return filepath.Join(filepath.Dir(audit), "evidence") }

// EvidenceLines returns a text without secrets. Of a long one, the middle is left out.
func EvidenceLines(text string) (lines []string) {
	if len(text) > mostBytes {
		head, tail := text[:mostBytes/2], text[len(text)-mostBytes/2:]
		_, tail, _ = strings.Cut(tail, "\n") // a part of a line may have a secret without the words that announce it
		text = head + "\n...\n" + tail
	}
	var cleaner Cleaner
	for line := range strings.Lines(text) {
		l := Line{Text: strings.TrimRight(line, "\r\n"), Stamped: strings.HasPrefix(line, "---")} // which ends a statement
		lines = append(lines, cleaner.Clean(l, longestLine).Text)
	}
	return lines
}

// EvidenceLogLines returns the end of an error log, without secrets. A line that continues another has no time.
func EvidenceLogLines(text string, zone *time.Location) (lines []string) {
	var cleaner Cleaner
	for l, err := range Lines(strings.NewReader(text), zone) {
		if err != nil {
			break
		}
		line := cleaner.Clean(l, longestLine).Text
		if l.Stamped {
			line = l.At.Format(time.RFC3339) + " " + levels[l.Level] + line
		}
		lines = append(lines, line)
	}
	return lines[max(len(lines)-mostLogLines, 0):]
}

var levels = map[Level]string{Note: "[Note] ", Warning: "[Warning] ", Error: "[ERROR] "}

// SaveEvidence writes a record to a new file that only this user, or their team, can read, and removes the oldest ones.
func SaveEvidence(dir string, r *Evidence) (path string, err error) {
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return "", err
	}
	if err := statefile.MakeDir(dir); err != nil {
		return "", err
	}
	f, err := statefile.CreateTemp(dir, r.At.UTC().Format("20060102T150405Z")+"-*.json")
	if err != nil {
		return "", err
	}
	_, err = f.Write(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	others := slices.DeleteFunc(files(dir), func(name string) bool { return name == f.Name() })
	for _, old := range others[:max(len(others)+1-mostFiles, 0)] {
		_ = os.Remove(old) // another console may have been faster
	}
	return f.Name(), nil
}

// files returns the paths of the records, oldest first.
func files(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // there is none before the first hang
	for _, e := range entries {
		if e.Type().IsRegular() && filepath.Ext(e.Name()) == ".json" {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// ReadEvidence returns the records of a cluster, oldest first, and the errors of files that cannot be read.
func ReadEvidence(dir, cluster string) (all []Evidence, err error) {
	for _, path := range files(dir) {
		var r Evidence
		text, failed := bounded.ReadJSON(path)
		if failed == nil {
			failed = json.Unmarshal(text, &r)
		}
		if failed == nil && r.Cluster == cluster {
			all = append(all, r)
		}
		err = errors.Join(err, failed)
	}
	return all, err
}
