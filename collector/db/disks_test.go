package db

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestEachOfAServersFilesIsOnTheFileSystemClosestToIt(t *testing.T) {
	s := model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB}}
	startDisks(&s)
	for _, path := range []string{"/", "/snap/core", "/var/lib/mysql", "/var/log"} {
		fileSystems.Row(&s, Row{[]byte(path), []byte("1000"), []byte("10"), []byte("/var/lib/mysql/"), []byte("/tmp"), []byte("/var/lib/mysql/binlog")})
	}
	keepUsedDisks(&s)
	var got []string
	for _, d := range s.Slow.Disks.Rows {
		got = append(got, d.Path+": "+d.Holds)
	}
	if text := strings.Join(got, "; "); text != "/: temporary files; /var/lib/mysql: data and binary logs" || s.Slow.Disks.Rows[0].Total != 1000<<10 {
		t.Error(text)
	}
	startDisks(&s)
	if keepUsedDisks(&s); s.Slow.Disks.Error == "" {
		t.Error("an empty list is taken for an answer")
	}
}
