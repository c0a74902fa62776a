package record

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model/longterm"
)

func lineWith(fields string) string {
	return `{"version":1,"at":"2027-01-05T08:00:00Z",` + fields + "}\n"
}

func listOf(entry string, count int) string {
	return "[" + strings.Repeat(entry+",", count-1) + entry + "]"
}

// part returns a text as a part of a recording.
func part(t *testing.T, text string) string {
	t.Helper()
	packed := zstd.EncodeTo(nil, []byte(text))
	h, err := frameOf(head{Version: formatVersion, From: modeltest.Noon, To: modeltest.Noon, Size: int64(len(packed))})
	if err != nil {
		t.Fatal(err)
	}
	return string(h) + string(packed)
}

func failuresOf(t *testing.T, recording string) (failures []error) {
	t.Helper()
	keep := func(err error) { failures = append(failures, err) }
	ticksOf(opened(t, fileWith(t, recording)).Between(time.Time{}, time.Time{}, keep))
	return failures
}

func TestAPartPastALimitIsRefused(t *testing.T) {
	threads := func(rows string) string { return `"nodes":[{"id":"a","sample":{"processes":{"rows":` + rows + `}}}]` }
	repeated := lineWith(threads(listOf("{}", 1000))) +
		lineWith(threads("[]")+`,"same":{"a":{"order":`+listOf("0,0,1000", 10_000)+`}}`)
	var newNodes strings.Builder
	for i := range maxNodes + 1 {
		newNodes.WriteString(lineWith(fmt.Sprintf(`"nodes":[{"id":"%d","sample":{}}]`, i)))
	}
	for name, c := range map[string]struct {
		text  string
		limit int
	}{
		"nodes":              {lineWith(`"nodes":` + listOf("{}", maxNodes+1)), maxNodes},
		"new nodes":          {newNodes.String(), maxNodes},
		"findings":           {lineWith(`"findings":` + listOf("null", maxTopList+1)), maxTopList},
		"threads":            {lineWith(threads(listOf("0", maxRows+1))), maxRows},
		"repeated threads":   {repeated, maxRows},
		"the names in a map": {lineWith(strings.Repeat(`"a":0,`, maxTokens/2) + `"a":0`), maxTokens},
		"a long line":        {lineWith(`"cluster":"` + strings.Repeat("x", maxLineBytes) + `"`), maxLineBytes >> 20},
	} {
		got, is := errors.AsType[*limitError](errors.Join(failuresOf(t, part(t, c.text))...))
		if !is || got.limit != c.limit {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestALargeSnapshotWithinTheLimitsIsRead(t *testing.T) {
	text := lineWith(`"nodes":[{"sample":{"processes":{"rows":` + listOf(`{"id":1,"query":"1,2"}`, 50_000) + `}}}]`)
	if failures := failuresOf(t, part(t, text)); failures != nil {
		t.Error(failures)
	}
}

func TestReadingEndsAfterSomeOversizedParts(t *testing.T) {
	one := part(t, lineWith(`"nodes":`+listOf("{}", maxNodes+1)))
	if got := failuresOf(t, strings.Repeat(one, 3*maxOversized)); len(got) != maxOversized {
		t.Errorf("%d parts were tried", len(got))
	}
}

func TestALineOfAnotherShapeIsNoSnapshot(t *testing.T) {
	for _, fields := range []string{`"nodes":[null]`, `"nodes":7`, `"nodes":[{"sample":[]}]`, `"tick":-1`, `"nodes":[`} {
		if err := errors.Join(failuresOf(t, part(t, lineWith(fields)))...); !errors.Is(err, errNoSnapshot) {
			t.Errorf("%s: %v", fields, err)
		}
	}
}

func TestALongLineOfTextIsRefused(t *testing.T) {
	if _, err := Open(fileWith(t, strings.Repeat("x", maxLineBytes+1))); !errors.Is(err, errLongLine) {
		t.Error(err)
	}
}

func TestAFrameWithoutASizeIsMeasuredFirst(t *testing.T) {
	var packed bytes.Buffer
	zip, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedFastest))
	if err != nil {
		t.Fatal(err)
	}
	zeros := make([]byte, 1<<20)
	for range maxPartBytes/len(zeros) + 1 {
		_, _ = zip.Write(zeros) // Close reports it.
	}
	if err := zip.Close(); err != nil {
		t.Fatal(err)
	}
	_, err = bufferFor(packed.Bytes())
	if _, is := errors.AsType[*bounded.TooLargeError](err); !is {
		t.Error(err)
	}
}

func TestPastItsCapASummaryLosesTheOldestMinutesFirst(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.gtr")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	w, err := AppendSummary(path)
	if err != nil {
		t.Fatal(err)
	}
	w.Lazy, w.maxBytes = true, hourlyGrowth+6500
	for day := range 10 {
		from := time.Date(2026, 3, 1+day, 12, 0, 0, 0, time.UTC)
		if err := w.Add(&longterm.Interval{From: from, To: from.Add(time.Minute), Watched: 60}); err != nil {
			t.Fatal(err)
		}
	}
	entries, _ := os.ReadDir(w.dir)
	if kept := minutes.list(entries); len(kept) >= 10 || kept[len(kept)-1].Day() != 10 || len(hours.list(entries)) != 9 {
		t.Errorf("minutes of %v and hours of %v, want the newest minutes and all hours", kept, hours.list(entries))
	}
}
