package fleet

import (
	"cmp"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Status is an exit code of check.
type Status int

// The statuses.
const (
	OK Status = iota
	Warning
	Critical
	Unknown
)

func (s Status) String() string { return [...]string{"ok", "warning", "critical", "unknown"}[s] }

// MarshalText gives JSON the name.
func (s Status) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// Rank is higher for what is worse. A cluster that cannot be read may be down, but must not hide one that is.
func (s Status) Rank() int { return [...]int{OK: 0, Warning: 1, Unknown: 2, Critical: 3}[s] }

// Row is what is known of one cluster.
type Row struct {
	Name       string          `json:"cluster"`
	Status     Status          `json:"level"`
	Text       string          `json:"text"`
	Snapshot   *model.Snapshot `json:"snapshot,omitempty"` // nil if it could not be watched
	Production bool            `json:"production"`
	Members    int             `json:"members"`
	Synced     int             `json:"synced"`
}

// Failed returns the row of a cluster that cannot be watched.
func Failed(name string, err error) Row {
	return Row{Name: name, Status: Unknown, Text: model.Printable(err.Error(), 500)}
}

// WorstFirst orders rows.
func WorstFirst(a, b Row) int {
	return cmp.Or(b.Status.Rank()-a.Status.Rank(), b.urgency()-a.urgency(), humanize.CompareNatural(a.Name, b.Name))
}

// urgency orders rows of one status: data that diverges, then production.
func (r *Row) urgency() int {
	switch {
	case r.Snapshot != nil && (r.Snapshot.Split != nil || len(r.Snapshot.Partings) > 0):
		return 2
	case r.Production:
		return 1
	}
	return 0
}
