package writeset

import (
	"bytes"
	"errors"
	"io"
	"math"
	"os"
	"slices"
	"testing"
	"time"
)

// cache returns the used part of a gcache of MariaDB 10.11.
func cache(tb testing.TB) []byte {
	data, err := os.ReadFile("testdata/lost.cache")
	if err != nil {
		tb.Fatal(err)
	}
	return data
}

func read(data []byte) (*Reader, error) {
	r := &Reader{Each: decodeFully}
	return r, r.Read(bytes.NewReader(data))
}

func decodeFully(t *Transaction) {
	for _, c := range t.Keep().Changes {
		rows, _ := c.Rows()
		for _, r := range rows {
			for _, v := range slices.Concat(c.Values(r.Before), c.Values(r.After)) {
				v.Text(false)
			}
		}
	}
}

func TestDamageBecomesAGapOrAnError(t *testing.T) {
	whole := cache(t)
	at, all := bytes.Index(whole, []byte("Hara")), Range{13, 24}
	for name, c := range map[string]struct {
		data  []byte
		lacks Ranges
		err   error
	}{
		"whole":     {data: whole},
		"a page":    {data: whole[preambleSize:]},
		"torn":      {data: bytes.Replace(whole, []byte("Hara"), []byte("Hare"), 1), lacks: Ranges{{16, 16}}},
		"cut off":   {whole[:at], Ranges{{16, 24}}, io.ErrUnexpectedEOF},
		"foreign":   {[]byte("hello"), Ranges{all}, ErrUnknown},
		"encrypted": {bytes.Replace(whole, []byte("synced"), []byte("enc_encrypted: 1\n"), 1), Ranges{all}, ErrEncrypted},
	} {
		if r, err := read(c.data); !errors.Is(err, c.err) || !slices.Equal(r.Has.Lacking(all), c.lacks) {
			t.Errorf("%s: %v, has %s", name, err, r.Has)
		}
	}
}

func TestRangesAreASet(t *testing.T) {
	var set Ranges
	seen := map[int64]bool{}
	for i := range int64(400) {
		seqno := i * i % 101
		if set.Add(seqno) == seen[seqno] {
			t.Fatalf("%d in %v", seqno, set)
		}
		seen[seqno] = true
	}
	for seqno := range int64(102) {
		if has := set.Lacking(Range{seqno, seqno}) == nil; has != seen[seqno] {
			t.Errorf("%d in %v", seqno, set)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(cache(f))
	f.Add([]byte(binlogMagic + "0000\x0f0000\x18\x00\x00\x0000000000000"))
	f.Add(binlogOf(1, ddl("a"), write(5), memoryWrite(), write(7)))
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, _ := read(data); r.Has.Span().First < 1 {
			t.Error(r.Has)
		}
	})
}

// Checksums keep FuzzRead from the events.
func FuzzEvents(f *testing.F) {
	whole := cache(f)
	at := bytes.Index(whole, []byte("insert into orders")) - eventHeader
	f.Add(whole[at : at+200])
	f.Fuzz(func(t *testing.T, events []byte) {
		var d decoder
		transaction := d.begin(1)
		d.decodeAll(events)
		decodeFully(transaction)
		for _, c := range transaction.Changes {
			if rows, _ := c.Rows(); len(rows) != c.Count {
				t.Errorf("%d rows, and %d were counted", len(rows), c.Count)
			}
		}
	})
}

func TestDiscardedWriteSetsAreReadOnlyIfTheyAreRecent(t *testing.T) {
	data := cache(t)
	for at := preambleSize; at < len(data); at += alignment {
		if h, _ := headerOf(data[at:]); h.proven {
			le.PutUint64(data[at:], math.MaxUint64)
		}
	}
	for since, want := range map[time.Time]bool{{}: false, time.Unix(1, 0): true, time.Unix(1<<32, 0): false} {
		r := &Reader{Each: decodeFully, DiscardedSince: since}
		if err := r.Read(bytes.NewReader(data)); err != nil || (r.Has.Lacking(Range{14, 24}) == nil) != want {
			t.Errorf("%v: %v, %s", since, err, r.Has)
		}
	}
}
