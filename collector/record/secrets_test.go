package record

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestTheSecretsInAnOlderRecordingAreMaskedWhenItIsRead(t *testing.T) {
	const mark = "hunter2"
	at := time.Date(2026, 3, 12, 12, 0, 0, 0, time.UTC)
	slow := model.Slow{
		Variables: &model.Variables{Values: map[string]string{"wsrep_notify_cmd": "/bin/tell -p" + mark}},
		Settings: &model.Settings{Rows: map[string]model.Assignment{
			"file_key_management_filekey": {Value: mark}, "max_connections": {Value: "4711"},
		}},
	}
	change := "db1 changed wsrep_notify_cmd from /bin/tell -p" + mark + " to /bin/true"
	path := filepath.Join(t.TempDir(), "old.gtr")
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 { // the second line takes its settings from the first
		err := w.Add(&model.Snapshot{
			Version: model.SnapshotVersion, At: at.Add(time.Duration(i) * time.Second),
			Nodes:  []*model.Node{{ID: "db1", Sample: &model.Sample{Slow: slow}}},
			Events: []model.Event{{Number: 1, Kind: model.EventConfig, Text: change}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	r, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var read strings.Builder
	for s := range r.Between(at, at.Add(time.Minute), func(err error) { t.Error(err) }) {
		if err := json.NewEncoder(&read).Encode(s); err != nil {
			t.Fatal(err)
		}
	}
	if text := read.String(); strings.Contains(text, mark) || strings.Count(text, "4711") != 2 {
		t.Errorf("want two snapshots with max_connections and without the secret, got %s", text)
	}
}
