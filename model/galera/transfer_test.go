package galera

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// cached makes a Synced node that holds the write-sets from one seqno to another.
func cached(name string, from, head int64) *model.Node {
	n := modeltest.Answering(name, model.Primary, model.StateSynced, "a", "b", "c")
	n.Sample.Status.CachedDownto, n.Sample.Status.LastCommitted = model.N(from), model.N(head)
	return n
}

func TestAWindowIsWriteSetsAndTime(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{serving("a", 1, 100_000), serving("b", 50_001, 100_000), serving("c", 99_000, 100_000)}}
	w := Windows(s, model.R(10))
	if len(w) != 3 || w[2].Node != "c:3306" || w[2].Donor != "a:3306" || w[2].Writesets != 100_000-1-781 {
		t.Fatalf("%+v", w)
	}
	if got := w[2].Describe(); got != "IST still works after a stop of at least 2 hours" {
		t.Errorf("%q after %v", got, w[2].Span)
	}
	w[2].Full = true
	if got := w[2].Describe(); strings.Contains(got, "at least") {
		t.Errorf("a full gcache: %q", got)
	}
	if got := Windows(s, model.R(50))[0].Describe(); got != "IST still works after a stop of at least 16 minutes" {
		t.Errorf("%q", got)
	}
	if got := Windows(s, model.R(0))[0].Describe(); !strings.Contains(got, "at least 49,609") {
		t.Errorf("without writes, a gcache that is not full is taken for a limit: %q", got)
	}
	if got := Windows(s, model.Real{})[0].Describe(); got != "IST still works after a stop of at least 49,609 write-sets" {
		t.Errorf("%q", got)
	}
	if alone := Windows(&model.Snapshot{Nodes: []*model.Node{serving("a", 1, 10)}}, model.R(1)); alone != nil {
		t.Errorf("alone: %+v", alone)
	}
}

// Figures from three real nodes with gcache.size=8M and 10 KB write-sets, before and after the gcache wrapped around.
func TestAGcacheIsFullOnceAsMuchWasWrittenAsItHolds(t *testing.T) {
	for name, c := range map[string]struct {
		downto, last, written, bytes int64
		full                         bool
	}{
		"the first node, nearly full":         {1, 807, 820, 8_233_328 - 100_000, false},
		"one that joined, half full":          {2, 507, 508, 5_145_040, false},
		"one that joined, nearly full":        {2, 707, 710, 7_202_656, false},
		"gone round":                          {95, 907, 912, 9_260_272, true},
		"long gone round":                     {595, 1407, 1415, 14_404_296, true},
		"kept over a restart, full":           {595, 1407, 100, 1_018_000, true},
		"kept over a restart, not yet full":   {900, 1407, 100, 1_018_000, false},
		"joined again, nothing written since": {595, 1407, 0, 0, false},
	} {
		n := cached("a", c.downto, c.last)
		st := &n.Sample.Status
		st.Received, st.ReceivedBytes = model.N(c.written), model.N(c.bytes)
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_provider_options": "gcache.size = 8M;"}}
		if GcacheFull(n) != c.full {
			t.Errorf("%s: full %v", name, !c.full)
		}
	}
}

func TestSizesAreReadAsGaleraPrintsThem(t *testing.T) {
	for text, want := range map[string]model.Num{
		"134217728": model.N(128 << 20), "128M": model.N(128 << 20), "1g": model.N(1 << 30), "16K": model.N(16 << 10), "": {}, "M": {}, "-1": {}, "99999999999T": {}, "2X": {},
	} {
		if got := settings.ParseSize(text); got != want {
			t.Errorf("%q is %v", text, got)
		}
	}
}

func TestPausedWritersPromiseNoLongerWindow(t *testing.T) {
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{}, Rates: model.Rates{Committed: model.R(50), Paused: model.R(0.75)}}
	if got := GroupRate(&model.Snapshot{Nodes: []*model.Node{n}}); got.V != 200 {
		t.Errorf("%v write-sets a second", got.V)
	}
}

func TestLargeWriteSetsShortenTheISTWindow(t *testing.T) {
	n := cached("a", 1, 4000)
	n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_provider_options": "gcache.size = 64M;"}}
	for bytes, want := range map[float64]time.Duration{500: 2000 * time.Second, 1 << 20: 64 * time.Second} {
		n.Rates.ReceivedBps = model.R(bytes)
		if span, atLeast := ISTSpan(n, 4000, 2); span != want || atLeast != (bytes == 500) {
			t.Errorf("%v bytes a second: %v, %v", bytes, span, atLeast)
		}
	}
}
