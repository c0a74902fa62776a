package faults

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/galera"
)

var savedRounds = flag.String("saved", "", "the folder in which the injector saves its rounds, "+
	"and from which they are replayed")

// savedRound is stored with gob, since JSON leaves out what only the rules read.
type savedRound struct {
	Faults, Bystanders []savedFault
	Met                met
	Seen               map[string][]*model.Snapshot
}

type savedFault struct{ Name, Node, Address string }

func (truth incident) save(t *testing.T, seed uint64) {
	if *savedRounds == "" {
		return
	}
	named := func(all []injected) (saved []savedFault) {
		for _, i := range all {
			saved = append(saved, savedFault{i.name, i.node.Name, i.node.Address})
		}
		return saved
	}
	var plain bytes.Buffer
	must(t, gob.NewEncoder(&plain).Encode(savedRound{named(truth.faults), named(truth.bystanders), truth.met, truth.seen}))
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBetterCompression))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(*savedRounds, fmt.Sprint(seed, ".round")), packer.EncodeAll(plain.Bytes(), nil),
		0o600))
}

func loadRound(t *testing.T, path string) incident {
	packed, err := os.ReadFile(path)
	must(t, err)
	plain, err := zstd.NewReader(bytes.NewReader(packed))
	must(t, err)
	defer plain.Close()
	var r savedRound
	must(t, gob.NewDecoder(plain).Decode(&r))
	find := func(saved []savedFault, among []fault) (all []injected) {
		for _, f := range saved {
			all = append(all, injected{faultNamed(among, f.Name), &cluster.Node{Name: f.Node, Address: f.Address}})
		}
		return all
	}
	return incident{faults: find(r.Faults, grid()), bystanders: find(r.Bystanders, bystanders), met: r.Met, seen: r.Seen}
}

// A replay has only what the rules asked for at the time, and ends where that check did.
func TestSavedRoundsAreDiagnosedWithoutServers(t *testing.T) {
	paths, _ := filepath.Glob(filepath.Join(cmp.Or(*savedRounds, "testdata"), "*.round"))
	if len(paths) == 0 {
		t.Fatal("there are no saved rounds")
	}
	var sum tally
	for _, path := range paths {
		truth := loadRound(t, path)
		for how, snapshots := range truth.seen {
			d, last := diagnosis.NewDiagnosis(), snapshots[len(snapshots)-1]
			for _, s := range snapshots {
				galera.Complete(s)
				d.Next(s)
			}
			t.Logf("%s %v, %s: %s", filepath.Base(path), truth.faults, how, last.Headline.Text)
			if wrongs := truth.judge(last, &sum); wrongs != nil {
				t.Errorf("WRONG: %q", wrongs)
			}
		}
	}
	t.Logf("%+v", sum)
	const knownMisses = 1 // with SQL alone, the check of 79229 ended before it saw which member pauses
	if *savedRounds == "" && sum.rightCause < sum.suffered-knownMisses {
		t.Error("a cause is no longer named")
	}
}
