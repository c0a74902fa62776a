package verify

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Checkpoint is the progress of an interrupted comparison. It covers only what was equal on all servers, so differing
// rows are read again.
type Checkpoint struct {
	Began   time.Time                  `json:"began"` // when the first rows were read
	At      time.Time                  `json:"at"`    // when the last were
	Servers []string                   `json:"servers"`
	Tables  map[string]TableCheckpoint `json:"tables"`
}

// TableCheckpoint is how far one table was read.
type TableCheckpoint struct {
	Definition string `json:"definition"` // fingerprint of the definitions on all servers
	Rows       int64  `json:"rows"`
	Whole      bool   `json:"whole,omitempty"`
	After      key    `json:"after,omitempty"` // the last key that was read
}

// Resumed summarises what was carried over from a checkpoint.
type Resumed struct {
	Began  time.Time `json:"began"`
	Left   time.Time `json:"left"`
	Tables int       `json:"tables"` // whole or in part
	Rows   int64     `json:"rows"`
}

// checkpointTTL is long enough to resume the next night.
const checkpointTTL = 24 * time.Hour

// Expired reports whether the checkpoint is too old to resume from.
func (m *Checkpoint) Expired() bool { return time.Since(m.At) > checkpointTTL }

// saveInterval limits the work lost if galeratop is killed.
const saveInterval = 5 * time.Second

// resume adopts the earlier checkpoint, unless rows may have diverged since: a server was restarted, or a node left or
// joined, however briefly.
func (r *run) resume() {
	now := &Checkpoint{Began: r.began, At: r.began, Tables: map[string]TableCheckpoint{}}
	awake := r.From != nil
	for _, s := range remaining(r.servers) {
		st := s.node.Status()
		now.Servers = append(now.Servers, fmt.Sprintf("%s %s:%d", s.node.Sample.Server.UUID, st.ClusterStateUUID, st.ConfID.Or(0)))
		awake = awake && time.Duration(st.Uptime.Or(0))*time.Second > time.Since(r.From.Began)
	}
	slices.Sort(now.Servers)
	if r.mark = now; awake && !r.From.Expired() && slices.Equal(r.From.Servers, now.Servers) {
		now.Began, now.At = r.From.Began, r.From.At
		maps.Copy(now.Tables, r.From.Tables)
		r.earlier = Resumed{Began: r.From.Began, Left: r.From.At}
	}
}

// resumePoint returns the table's checkpoint, or the zero value if its definition has changed.
func (w *tableRun) resumePoint() TableCheckpoint {
	p := w.mark.Tables[w.t.name.String()]
	if p.Definition != w.tableHash || !p.Whole && (w.t.key == nil || len(p.After) != len(w.t.key.columns)) {
		return TableCheckpoint{}
	}
	return p
}

// fingerprint hashes everything that affects how the table is compared, and its creation time.
func (t *table) fingerprint() string {
	h := sha256.New()
	for i, s := range t.servers {
		d := *t.defs[i]
		d.rows, d.updated = 0, time.Time{}
		_, _ = fmt.Fprintf(h, "%s %+v\n", s.node.Sample.Server.UUID, d)
	}
	if t.key != nil {
		_, _ = fmt.Fprintf(h, "%+v\n", *t.key)
	}
	_, _ = fmt.Fprintf(h, "%q", t.columns)
	return hex.EncodeToString(h.Sum(nil)[:16])
}

func (r *run) countResumed(p TableCheckpoint) {
	if p.Definition == "" {
		return
	}
	r.earlier.Tables++
	r.earlier.Rows += p.Rows
	r.result.Resumed = &r.earlier
}

// checkpoint records that the table is equal up to a key, or as a whole, unless anything is in doubt.
func (w *tableRun) checkpoint(upTo key, whole bool) {
	doubt := len(w.suspects) > 0 || w.moving > 0 || len(w.result.Examples) > 0 || len(w.result.Missing) > len(w.t.missing)
	if doubt || len(remaining(w.servers)) < len(w.mark.Servers) || !whole && w.Private { // keys are private data too
		return
	}
	w.mark.Tables[w.t.name.String()] = TableCheckpoint{Definition: w.tableHash, Rows: w.result.Rows, Whole: whole, After: upTo}
	w.mark.At = time.Now()
	w.saveCheckpoint(false)
}

// saveCheckpoint calls Save, at most once per saveInterval unless now is set.
func (r *run) saveCheckpoint(now bool) {
	if r.Save == nil || r.mark == nil || len(r.mark.Tables) == 0 || !now && time.Since(r.savedAt) < saveInterval {
		return
	}
	r.savedAt = time.Now()
	r.Save(r.mark)
}
