package gather

import (
	"time"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/statefile"
)

// Unfinished is what a survey had read when it was cancelled. Only the last one is kept.
type Unfinished struct {
	Of    string                     `json:"of"` // identifies the cluster and the options that affect findings
	Began time.Time                  `json:"began"`
	Done  map[string]*report.Checked `json:"done"`
}

func unfinishedFile() (f statefile.File[Unfinished]) {
	f.Path = statefile.In(statefile.Dir(), "report.json")
	return f
}

// Resume loads a survey of the same cluster from the last 24 hours, and reports whether there was one.
func (u *Unfinished) Resume() bool {
	file := unfinishedFile()
	kept, err := file.Read()
	if err != nil || kept.Of != u.Of || len(kept.Done) == 0 || time.Since(kept.Began) > 24*time.Hour {
		return false
	}
	*u = kept
	return true
}

// Save stores u for Resume.
func (u *Unfinished) Save() error {
	file := unfinishedFile()
	_, err := file.Update(func(kept *Unfinished) bool { *kept = *u; return true })
	return err
}
