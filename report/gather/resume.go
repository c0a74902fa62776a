package gather

import (
	"path/filepath"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/report"
)

// Unfinished is what a survey had read when it was cancelled. Only the last one is kept.
type Unfinished struct {
	Of    string                     `json:"of"` // the cluster, and whatever else decides on the findings
	Began time.Time                  `json:"began"`
	Done  map[string]*report.Checked `json:"done"`
}

func unfinishedFile() (f statefile.File[Unfinished]) {
	if dir := statefile.Dir(); dir != "" {
		f.Path = filepath.Join(dir, "report.json")
	}
	return f
}

// Resume takes over what was kept of the same cluster within a day; it reports whether there was anything.
func (u *Unfinished) Resume() bool {
	file := unfinishedFile()
	kept, err := file.Read()
	if err != nil || kept.Of != u.Of || len(kept.Done) == 0 || time.Since(kept.Began) > 24*time.Hour {
		return false
	}
	*u = kept
	return true
}

// Keep stores it for Resume.
func (u *Unfinished) Keep() error {
	file := unfinishedFile()
	_, err := file.Update(func(kept *Unfinished) bool { *kept = *u; return true })
	return err
}
