package statefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
)

// errDamaged marks a file that is of no use to this release, and is not a newer one's.
var errDamaged = errors.New("is damaged")

// formatVersion is that of all state files, which therefore do not state it. A release that changes the type of a field
// must write a higher one, as "version" in the outermost object.
const formatVersion = 1

// isNewer reports whether a text declares a format that this release does not know.
func isNewer(text []byte) bool {
	var declared struct {
		Version int `json:"version"`
	}
	return json.Unmarshal(text, &declared) == nil && declared.Version > formatVersion
}

// copySuffix names the second copy of a file.
const copySuffix = ".copy"

// isVital reports whether the loss of a file can cost data or leave clients locked out: it has the sides that were
// given up, the holds of unfinished actions, or the way back from a limit. Such a file is written twice.
func isVital(path string) bool {
	name := filepath.Base(path)
	return name == Partings || name == Limits || strings.HasPrefix(name, "journal-")
}

// save replaces the file, and the second copy of a vital one.
func (f File[T]) save(content T) error {
	if err := f.replace(content); err != nil || !isVital(f.Path) {
		return err
	}
	second := File[T]{f.Path + copySuffix}
	if second.replace(content) != nil {
		_ = os.Remove(second.Path) // an outdated copy would be taken for the current state
	}
	return nil
}

// lockAndRepair waits only a moment for the lock, since a reader must not hang on a suspended console.
func (f File[T]) lockAndRepair() (content T, err error) {
	unlock, err := f.lock(syscall.LOCK_EX | syscall.LOCK_NB)
	for end := time.Now().Add(Patience); errors.Is(err, syscall.EWOULDBLOCK) && time.Now().Before(end); {
		time.Sleep(Patience / 25)
		unlock, err = f.lock(syscall.LOCK_EX | syscall.LOCK_NB)
	}
	if err != nil {
		return content, fmt.Errorf("%s %w: %w", f.Path, errDamaged, err)
	}
	defer unlock()
	return f.readOrRepair()
}

// readOrRepair sets a damaged file aside and writes it anew, from its second copy if it has one. The caller holds the
// lock, so only one process reports it.
func (f File[T]) readOrRepair() (T, error) {
	place := Newest(f.Path)
	content, damage := decode[T](place)
	if errors.Is(damage, fs.ErrNotExist) {
		return content, nil
	}
	if !errors.Is(damage, errDamaged) {
		return content, damage
	}
	outcome := "written anew, empty"
	if isVital(place) {
		var err error
		content, err = decode[T](place + copySuffix)
		outcome = "restored from its second copy"
		if err != nil {
			outcome = "written anew, empty: the given-up sides, unfinished actions or account limits in it are forgotten"
		}
	}
	// With a link, no reader finds the file missing in between, and takes that for an empty state.
	aside := place + ".damaged-" + time.Now().UTC().Format("20060102T150405.000")
	linked := os.Link(place, aside) == nil
	if !linked && os.Rename(place, aside) != nil {
		aside = place // its directory is read-only, so the new file goes to a spare place
	}
	if err := f.Write(content); err != nil {
		if linked {
			_ = os.Remove(aside) // or each attempt would leave another
		}
		return content, fmt.Errorf("%w, and cannot be written anew: %w", damage, err)
	}
	repairs.Lock()
	defer repairs.Unlock()
	repairs.untold = append(repairs.untold, fmt.Sprintf("%v; it is kept as %s, and was %s", damage, aside, outcome))
	return content, nil
}

var repairs struct {
	sync.Mutex
	untold []string
}

// TakeRepairs returns a sentence for each damaged file that this process has set aside since the last call.
func TakeRepairs() []string {
	repairs.Lock()
	defer repairs.Unlock()
	untold := repairs.untold
	repairs.untold = nil
	return untold
}

// decode reads one place of a file.
func decode[T any](path string) (T, error) {
	var content, none T
	if err := CheckOwner(path); err != nil {
		return none, err
	}
	text, err := bounded.ReadJSON(path)
	if isUnreadable(path, err) {
		return none, fmt.Errorf("%s %w: %w", path, errDamaged, err)
	}
	if err != nil {
		return none, err
	}
	if isNewer(text) {
		return none, fmt.Errorf("%s was written by a newer galeratop", path)
	}
	if err := json.Unmarshal(text, &content); err != nil {
		return none, fmt.Errorf("%s %w: %w", path, errDamaged, err)
	}
	return content, nil
}

// isUnreadable reports whether a failure to read lies with the file itself. It may instead lie with its directory, or
// pass, as a lack of file descriptors does.
func isUnreadable(path string, err error) bool {
	if !errors.Is(err, syscall.EACCES) && !errors.Is(err, syscall.EIO) && !errors.Is(err, syscall.EISDIR) {
		return false
	}
	_, err = os.Lstat(path)
	return err == nil
}
