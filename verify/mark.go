package verify

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Mark is how far a comparison was when it was left. It has only what was equal on all servers: where rows differed, the
// next comparison looks again.
type Mark struct {
	Began   time.Time        `json:"began"` // when the oldest of it was read
	At      time.Time        `json:"at"`    // and the newest
	Servers []string         `json:"servers"`
	Tables  map[string]Place `json:"tables"`
}

// Place is how far one table was read.
type Place struct {
	Definition string `json:"definition"` // a hash of what all servers said of the table
	Rows       int64  `json:"rows"`
	Whole      bool   `json:"whole,omitempty"`
	After      key    `json:"after,omitempty"` // the last key that was read
}

// Taken is what a comparison has from an earlier one that was left.
type Taken struct {
	Began  time.Time `json:"began"`
	Left   time.Time `json:"left"`
	Tables int       `json:"tables"` // whole or in part
	Rows   int64     `json:"rows"`
}

// lastingMark is how long a mark is good for: long enough to go on in the next quiet night.
const lastingMark = 24 * time.Hour

// Old reports whether so much time has passed that the rows have to be read again.
func (m *Mark) Old() bool { return time.Since(m.At) > lastingMark }

// keepEvery is how much work is lost when galeratop dies.
const keepEvery = 5 * time.Second

// resume takes over what is left of an earlier comparison, unless something has happened since that makes rows differ: a
// server was started, or somebody left or joined the group, be it for a moment.
func (r *run) resume() {
	now := &Mark{Began: r.began, At: r.began, Tables: map[string]Place{}}
	awake := r.From != nil
	for _, s := range present(r.servers) {
		st := s.node.Status()
		now.Servers = append(now.Servers, fmt.Sprintf("%s %s:%d", s.node.Sample.Server.UUID, st.ClusterStateUUID, st.ConfID.Or(0)))
		awake = awake && time.Duration(st.Uptime.Or(0))*time.Second > time.Since(r.From.Began)
	}
	slices.Sort(now.Servers)
	if r.mark = now; awake && !r.From.Old() && slices.Equal(r.From.Servers, now.Servers) {
		now.Began, now.At = r.From.Began, r.From.At
		maps.Copy(now.Tables, r.From.Tables)
		r.earlier = Taken{Began: r.From.Began, Left: r.From.At}
	}
}

// place is how far an earlier comparison came with the table, if that is still the same.
func (w *work) place() Place {
	p := w.mark.Tables[w.t.name.String()]
	if p.Definition != w.print || !p.Whole && (w.t.key == nil || len(p.After) != len(w.t.key.columns)) {
		return Place{}
	}
	return p
}

// fingerprint is a hash of all that decides on how the table is compared, and of when its files were made.
func (t *table) fingerprint() string {
	h := sha256.New()
	for i, s := range t.servers {
		d := *t.defs[i]
		d.rows, d.written = 0, time.Time{}
		_, _ = fmt.Fprintf(h, "%s %+v\n", s.node.Sample.Server.UUID, d)
	}
	if t.key != nil {
		_, _ = fmt.Fprintf(h, "%+v\n", *t.key)
	}
	_, _ = fmt.Fprintf(h, "%q", t.columns)
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// take notes what was not read again.
func (r *run) take(p Place) {
	if p.Definition == "" {
		return
	}
	r.earlier.Tables++
	r.earlier.Rows += p.Rows
	r.result.Taken = &r.earlier
}

// equal notes that all of the table up to a key is the same everywhere, or all of it.
func (w *work) equal(upTo key, whole bool) {
	doubt := len(w.suspects) > 0 || w.moving > 0 || len(w.result.Examples) > 0 || len(w.result.Missing) > len(w.t.missing)
	if doubt || len(present(w.servers)) < len(w.mark.Servers) || !whole && w.Private { // keys are values, too
		return
	}
	w.mark.Tables[w.t.name.String()] = Place{Definition: w.print, Rows: w.result.Rows, Whole: whole, After: upTo}
	w.mark.At = time.Now()
	w.keep(false)
}

// keep hands the mark to whoever stores it, now and then or at once.
func (r *run) keep(now bool) {
	if r.Keep == nil || r.mark == nil || len(r.mark.Tables) == 0 || !now && time.Since(r.kept) < keepEvery {
		return
	}
	r.kept = time.Now()
	r.Keep(r.mark)
}
