package db

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
)

// Disks reads the file systems that hold a server's files. It needs MariaDB's disks plugin.
var Disks = &Statement{
	Name: "disks", Subject: model.SubjectDisks, Grant: "FILE", Absent: "the disks plugin is not installed",
	Cadence: Cadence{Hidden: 5 * time.Second, Visible: 5 * time.Second, When: load.ShowsFullDisk},
	Start:   startDisks, Parts: []*Statement{fileSystems}, Done: keepUsedDisks,
}

func startDisks(s *model.Sample) { s.Slow.Disks = &model.Disks{} }

var fileSystems = &Statement{
	Name: "file systems", Grant: "FILE",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB},
		SQL:      "SELECT Path, Total, Available, @@datadir AS data, @@tmpdir AS tmp, @@log_bin_basename AS binlog FROM information_schema.DISKS",
		Columns:  []string{"Path", "Total", "Available", "data", "tmp", "binlog"},
	}},
	Start: startDisks,
	Row: func(s *model.Sample, r Row) {
		d := model.Disk{Path: r.Text(0, 256), Total: r.Num(1).V * 1024, Available: r.Num(2).V * 1024}
		d.Holds = strings.Join([]string{r.Text(3, 256), r.Text(4, 256), r.Text(5, 256)}, "\x00")
		s.Slow.Disks.Rows = append(s.Slow.Disks.Rows, d)
	},
}

// fileKinds labels the paths that fileSystems selects, in order.
var fileKinds = []string{"data", "temporary files", "binary logs"}

// keepUsedDisks assigns each path to its longest matching mount point and drops the other file systems.
func keepUsedDisks(s *model.Sample) {
	rows := s.Slow.Disks.Rows
	if len(rows) == 0 {
		if s.Server.Flavour == model.FlavourMariaDB {
			s.Slow.Disks.Error = "the account lacks FILE" // MariaDB returns no rows instead of an error
		}
		return
	}
	places := strings.Split(rows[0].Holds, "\x00")
	holds := make([][]string, len(rows))
	for kind, place := range places {
		best := -1
		for i := range rows {
			root := strings.TrimSuffix(rows[i].Path, "/") + "/"
			if place != "" && strings.HasPrefix(place+"/", root) && (best < 0 || len(rows[i].Path) > len(rows[best].Path)) {
				best = i
			}
		}
		if best >= 0 {
			holds[best] = append(holds[best], fileKinds[kind])
		}
	}
	s.Slow.Disks.Rows = nil
	for i := range rows {
		if rows[i].Holds = strings.Join(holds[i], " and "); rows[i].Holds != "" {
			s.Slow.Disks.Rows = append(s.Slow.Disks.Rows, rows[i])
		}
	}
}
