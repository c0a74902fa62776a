package cli

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/handover"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/internal/statefile"
)

// A user who joins the group brings along what their own state directory knows. Its files stay as they are.

// broughtFile is in the user's own directory. It has the files that the shared one has taken in, as they were then.
const broughtFile = "shared.json"

type brought struct {
	Changed time.Time `json:"changed"`
	Size    int64     `json:"size"`
}

// bringer adds a file of the user's own to the shared one. before is what it has added earlier.
type bringer func(own, shared string, before brought) error

func (d stateDir) bringers() map[string]bringer {
	return map[string]bringer{
		statefile.Members:  merging((*roster.Clusters).Adopt),
		statefile.Partings: func(own, _ string, _ brought) error { return d.partings.Adopt(own) },
		statefile.Audit:    bringAudit,
		statefile.Acks:     merging(addEntries),
		statefile.Limits:   merging(addEntries),
		handover.Baselines: merging(addMissing),
		filepath.Base(errorlog.EvidenceDir(statefile.Audit)):   bringEvidence,
		(&actions.Audit{Path: statefile.Audit}).Journal().Path: merging(actions.AdoptJournal),
	}
}

// bringOwn reports whether it has added anything. What fails is tried again by the next command.
func (d stateDir) bringOwn() (added bool, failed error) {
	if d.own == "" || d.own == d.path {
		return false, nil
	}
	record := statefile.File[map[string]brought]{Path: filepath.Join(d.own, broughtFile)}
	if known, err := record.Read(); err != nil || len(d.unshared(known)) == 0 {
		return false, err
	}
	_, err := record.Update(func(known *map[string]brought) bool {
		*known = maps.Collect(maps.All(*known))
		for name, now := range d.unshared(*known) {
			err := d.bringers()[name](statefile.Newest(filepath.Join(d.own, name)), d.file(name), (*known)[name])
			if err == nil {
				(*known)[name], added = now, true
			}
			failed = errors.Join(failed, err)
		}
		return added
	})
	return added, errors.Join(failed, err)
}

// unshared returns the user's own files that have changed since they were taken in.
func (d stateDir) unshared(known map[string]brought) map[string]brought {
	changed := map[string]brought{}
	for name := range d.bringers() {
		info, err := os.Stat(statefile.Newest(filepath.Join(d.own, name)))
		if err == nil && !info.ModTime().Equal(known[name].Changed) {
			changed[name] = brought{info.ModTime(), info.Size()}
		}
	}
	return changed
}

// merging returns the bringer of a JSON file.
func merging[T any](add func(shared *T, own T)) bringer {
	return func(ownPath, sharedPath string, _ brought) error {
		own, err := statefile.File[T]{Path: ownPath}.Read()
		if err != nil {
			return err
		}
		_, err = statefile.File[T]{Path: sharedPath}.Update(func(shared *T) bool {
			add(shared, own)
			return true
		})
		return err
	}
}

// entries are lists by cluster. Both files are indented alike, so equal entries have equal texts.
type entries map[string][]json.RawMessage

func addEntries(shared *entries, own entries) {
	*shared = maps.Collect(maps.All(*shared))
	for key, list := range own {
		for _, entry := range list {
			if !slices.ContainsFunc((*shared)[key], func(e json.RawMessage) bool { return slices.Equal(e, entry) }) {
				(*shared)[key] = append((*shared)[key], entry)
			}
		}
	}
}

func addMissing(shared *entries, own entries) {
	all := maps.Collect(maps.All(own))
	maps.Copy(all, *shared)
	*shared = all
}

// bringAudit appends the lines that are new. A log that has become shorter was rotated.
func bringAudit(own, shared string, before brought) error {
	log, err := os.Open(own)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // it was only read
	if info, err := log.Stat(); err == nil && info.Size() >= before.Size {
		if _, err := log.Seek(before.Size, io.SeekStart); err != nil {
			return err
		}
	}
	lines, err := io.ReadAll(log)
	if err != nil {
		return err
	}
	return actions.AppendToLog(shared, lines)
}

func bringEvidence(own, shared string, _ brought) error {
	files, err := os.ReadDir(own)
	if err = errors.Join(err, statefile.MakeDir(shared)); err != nil {
		return err
	}
	for _, f := range files {
		if _, missing := os.Lstat(filepath.Join(shared, f.Name())); errors.Is(missing, fs.ErrNotExist) {
			err = errors.Join(err, copyState(filepath.Join(own, f.Name()), filepath.Join(shared, f.Name())))
		}
	}
	return err
}

func copyState(from, to string) error {
	content, err := statefile.File[json.RawMessage]{Path: from}.Read()
	if err != nil {
		return err
	}
	return statefile.File[json.RawMessage]{Path: to}.Write(content)
}
