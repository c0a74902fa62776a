package collector

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// The name to type in a confirmation must not depend on whether the node has ever answered.
func TestADownServerIsNamedFromItsLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const text = `2026-11-23  9:00:01 2 [Note] WSREP: ====
View:
  id: 4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77:7
  status: primary
  own_index: 0
  members(1):
	0: a1b2c3d4-0000-11f0-9b1e-8e0d5e3c1a77, db7
====
`
		log := func(context.Context, *model.Node) (*splitbrain.Log, error) {
			return splitbrain.ParseLog(text, time.UTC), nil
		}
		driver, _ := simulated(t, model.FlavourMariaDB)
		w := watch(t, Options{Seeds: []string{"127.0.0.1:1"}, Driver: driver, Log: log})
		w.within(5, "the name", func(s *model.Snapshot) bool { return s.Nodes[0].Name == "db7" })
	})
}

// A rebuilt node's log can be read before its server answers again. Its last sample is then of the data that is gone.
func TestAPositionFromBeforeAnSSTShowsNoDivergence(t *testing.T) {
	const history, at = "11111111-1111-1111-1111-111111111111", "2026-03-01 12:00:00 2 [Note] WSREP: "
	view := func(seqno, own, size int) string {
		var text strings.Builder
		fmt.Fprintf(&text, "%s======================\nView:\n  id: %s:%d\n  status: primary\n  own_index: %d\n  members(%d):\n",
			at, history, seqno, own, size)
		for i := range size {
			fmt.Fprintf(&text, "\t%d: 0000000%[1]d-1111-1111-1111-111111111111, db%[1]d\n", i)
		}
		return text.String() + "======================\n"
	}
	donor := splitbrain.ParseLog(view(30, 0, 2)+view(31, 0, 3), time.UTC)
	for sampled, seqno := range map[time.Duration]int64{-time.Minute: 30, time.Minute: 38} {
		joiner := splitbrain.ParseLog(at+"SST received: "+history+":30\n"+view(30, 1, 2), time.UTC)
		n := &model.Node{Link: model.LinkDown, Sample: &model.Sample{At: joiner.Copied.Add(sampled)}}
		n.Sample.Status = model.Status{ClusterStateUUID: history, LastCommitted: model.N(38)}
		read := func(context.Context, *model.Node) (*splitbrain.Log, error) { return joiner, nil }
		r := logReader{read: read}
		var got logResult
		if err := r.fetch(t.Context(), n, &got); err != nil {
			t.Fatal(err)
		}
		if fork := splitbrain.Compare(got.log, donor); fork != nil || got.log.Position().Seqno != seqno {
			t.Errorf("sampled %v after the SST: at %v, fork %+v", sampled, got.log.Position(), fork)
		}
	}
}
