package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// fullest returns the node's fullest file system if it is full enough to explain a wait, or nil.
func fullest(n *model.Node) *model.Disk {
	d := n.Sample.Slow.Disks
	if d == nil || d.Error != "" || len(d.Rows) == 0 {
		return nil
	}
	left := func(d *model.Disk) float64 { return float64(d.Available) / float64(max(d.Total, 1)) }
	least := slices.MinFunc(d.Rows, func(a, b model.Disk) int { return cmp.Compare(left(&a), left(&b)) })
	if left(&least) > 0.05 {
		return nil
	}
	return &least
}

// largestFiles prefers the volume that is full to that of the data, since the logs may have their own.
func largestFiles(n *model.Node) string {
	largest := n.Found.Largest
	for _, l := range n.Found.Limits {
		largest = cmp.Or(l.Largest, largest)
	}
	return largest
}

func diskEvidence(n *model.Node) []model.Evidence {
	files, _ := rule.TraceSpace(n, largestFiles(n))
	return append(freeSpace(n), files...)
}

func freeSpace(n *model.Node) []model.Evidence {
	d := n.Sample.Slow.Disks
	switch {
	case d == nil:
		return nil
	case d.Error != "":
		return []model.Evidence{rule.Reported(n, "free space", "unknown: "+mark.Message(d.Error))}
	}
	var out []model.Evidence
	for _, row := range d.Rows {
		out = append(out, rule.Reported(n, "free space", fmt.Sprintf("%s of %s on %s, for %s", humanize.Bytes(row.Available), humanize.Bytes(row.Total), row.Path, row.Holds)))
	}
	return out
}
