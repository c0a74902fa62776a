package salvage

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/statefile"
)

func stored(t *testing.T) (*Saved, []byte) {
	data, err := os.ReadFile("../../testdata/stored/lost-writes-v1.gtw")
	if err != nil {
		t.Fatal(err)
	}
	s, err := Load(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return s, data
}

// planOf takes each transaction for one of another client, a minute after the last. The file does not name them.
func planOf(s *Saved, despiteGaps bool) *Plan {
	for i, t := range s.Lost.Transactions {
		t.Client.Connection, t.At = uint64(i), time.Unix(int64(61*i), 0)
	}
	return NewStudy(s).NewPlan(nil, despiteGaps)
}

func fates(p *Plan) map[int64]Reason {
	all := map[int64]Reason{}
	for _, e := range p.lost.entries {
		all[e.Seqno] = p.reasonOf(e).reason
	}
	return all
}

var want = map[int64]Reason{
	14: Conflict, 15: Depends, 16: "", 17: "", 18: Conflict, 19: "",
	20: Cascade, 21: "", 22: Trigger, 23: Schema, 24: Schema,
}

func TestAStoredFileOpensWholeOrNotAtAll(t *testing.T) {
	s, data := stored(t)
	if all := NewStudy(s).NewPlan(nil, false); len(all.pieces) != 2 {
		t.Errorf("without connections, all but the statement are one piece of work: %s", reasons(all))
	}
	if got := fates(planOf(s, false)); !maps.Equal(got, want) {
		t.Error(got)
	}
	for size := range data {
		if _, err := Load(bytes.NewReader(data[:size])); err == nil {
			t.Fatalf("%d of %d bytes pass", size, len(data))
		}
	}
}

func TestAnUnpackedOrWronglyEditedFileIsRefused(t *testing.T) {
	s, _ := stored(t)
	plain, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Load(bytes.NewReader(plain)); !errors.Is(err, errUnpacked) {
		t.Error(err)
	}
	s.Tables[0].Keys = [][]int{{len(s.Tables[0].Columns)}}
	path, err := s.Save(Dir(t.TempDir()), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	data, _ := os.ReadFile(path)
	if _, err := Load(bytes.NewReader(data)); err == nil {
		t.Error("a key of a column that does not exist passes")
	}
}

func TestCopiesShowTheirForkAndAreSavedWithoutPasswords(t *testing.T) {
	s, _ := stored(t)
	lost, _ := sides.Copies("../../collector/writeset/testdata/lost.cache")
	kept, _ := sides.Copies("../../collector/writeset/testdata/kept.cache")
	both := sides.Compare(t.Context(), 0, lost, kept)
	s.Lost, s.Kept = both[0], both[1]
	if got := fates(planOf(s, false)); !maps.Equal(got, want) {
		t.Error(got)
	}
	path, err := s.Save(Dir(t.TempDir()), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	info, _ := os.Stat(path)
	data, _ := os.ReadFile(path)
	packed, _ := gzip.NewReader(bytes.NewReader(data))
	if text, _ := io.ReadAll(packed); info.Mode().Perm() != 0o600 || bytes.Contains(text, []byte("hunter2")) {
		t.Errorf("%v: %s", info.Mode(), text)
	}
	if late := sides.Compare(t.Context(), 15, lost, kept); late[0].Gaps == nil {
		t.Error("a fork that is dated too late is believed")
	}
}

func TestAGapHoldsBackWhatFollowsItAndWhatItMayComplete(t *testing.T) {
	s, _ := stored(t)
	s.Lost.Gaps = writeset.Ranges{{First: 20, Last: 20}}
	if got := fates(planOf(s, false)); got[19] != "" || got[21] != Gap {
		t.Error(got)
	}
	s.Lost.Transactions[5].At = s.Lost.Transactions[6].At
	if got := fates(NewStudy(s).NewPlan(nil, false)); got[17] != "" || got[19] != Gap {
		t.Error(got)
	}
	s.Kept.Unread = "denied"
	if pieces, _ := planOf(s, false).Restored(); pieces > 0 || !maps.Equal(fates(planOf(s, true)), want) {
		t.Error("want nothing, and with despiteGaps the usual")
	}
}

func TestAPrivateListHasNoValues(t *testing.T) {
	s, _ := stored(t)
	for _, private := range []bool{false, true} {
		text := []byte(written(func(out *bufio.Writer) { planOf(s, false).writeJSON(out, private) }))
		if !json.Valid(text) || regexp.MustCompile(`Bob|500|user late`).Match(text) == private {
			t.Errorf("%s", text)
		}
	}
}

func TestAConflictIsListedWithTheRowOfTheKeptSide(t *testing.T) {
	s, _ := stored(t)
	var list List
	text := written(func(out *bufio.Writer) { planOf(s, false).writeJSON(out, false) })
	if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Held) == 0 {
		t.Fatal(err, text)
	}
	for _, h := range list.Held {
		if h.Reason == Conflict && (len(h.KeptRows) == 0 || len(h.KeptRows[0].Before)+len(h.KeptRows[0].After) == 0) {
			t.Errorf("%+v", h)
		}
	}
}

func TestPagesAreOnlyFoundAtThePositionOfTheirStop(t *testing.T) {
	s, _ := stored(t)
	dir := Dir(t.TempDir())
	if err := PagesOf(dir, "../db3", "a", 24).Save(s.Lost.Transactions, time.Now()); err != nil {
		t.Fatal(err)
	}
	for pages, count := range map[Pages]int{
		PagesOf(dir, "../db3", "a", 24): len(want),
		PagesOf(dir, "../db3", "a", 25): 0,
		PagesOf(dir, "../db3", "b", 24): 0,
		PagesOf(dir, "db2", "a", 24):    0,
	} {
		if got, err := pages.Load(); err != nil || len(got) != count || filepath.Dir(string(pages)) != dir {
			t.Errorf("%s: %d transactions, %v", pages, len(got), err)
		}
	}
	if files := Files(dir); files != nil {
		t.Errorf("salvage would take %q for the newest lost writes", files)
	}
}

func TestTheNewestSaveIsFoundInASparePlaceToo(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	roots := statefile.SpareRoots
	statefile.SpareRoots = []string{t.TempDir()}
	t.Cleanup(func() { statefile.SpareRoots = roots })
	s, _ := stored(t)
	home := Dir(statefile.Dir())
	var saves []string
	for day, full := range []bool{false, true, false} {
		err := statefile.WriteAnywhere(home, func(dir string) error {
			if full && dir == home {
				return syscall.ENOSPC
			}
			path, err := s.Save(dir, time.Unix(0, 0).AddDate(0, 0, day))
			saves = append(saves, path)
			return err
		})
		if got := Files(home); err != nil || !slices.Equal(got, saves) {
			t.Errorf("%q, want %q: %v", got, saves, err)
		}
	}
}

func TestASaveWithoutAForkTakesTheEarlierOneOfTheSameWrites(t *testing.T) {
	good, _ := stored(t)
	dir := Dir(t.TempDir())
	if _, err := good.Save(dir, time.Now()); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change   func(*sides.Side)
		recalled bool
	}{
		"the same writes": {func(*sides.Side) {}, true},
		"another node":    {func(s *sides.Side) { s.Node = "db9" }, true},
		"another side":    {func(s *sides.Side) { s.Node, s.Transactions[0].ID = "db9", 1 }, false},
		"other writes":    {func(s *sides.Side) { s.Transactions = s.Transactions[:2] }, false},
	} {
		later, _ := stored(t)
		later.Lost.Gaps = writeset.Ranges{{First: 0, Last: 1}}
		c.change(later.Lost)
		if later.Recall(dir); later.Lost.ForkUnknown() == c.recalled {
			t.Errorf("%s: the gaps are %v", name, later.Lost.Gaps)
		}
	}
}

func TestACopyThatIsCutOffEndsInAGap(t *testing.T) {
	data, err := os.ReadFile("../../collector/writeset/testdata/lost.cache")
	if err != nil {
		t.Fatal(err)
	}
	kept, _ := sides.Copies("../../collector/writeset/testdata/kept.cache")
	end, path := len(bytes.TrimRight(data, "\x00")), filepath.Join(t.TempDir(), "galera.cache")
	for size := end - 8; size > end-2000; size -= 56 {
		if err := os.WriteFile(path, data[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		lost, _ := sides.Copies(path)
		if side := sides.Compare(t.Context(), 0, lost, kept)[0]; side.Gaps == nil {
			t.Errorf("%d of %d bytes pass for all", size, end)
		}
	}
}

func TestOnlyARestoreThatLeavesNothingOutEndsTheWarning(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Saved)
		marks  bool
	}{
		"all fits":       {func(s *Saved) { s.Lost.Transactions = s.Lost.Transactions[2:4] }, true},
		"some held back": {func(*Saved) {}, false},
		"some are unread": {func(s *Saved) {
			s.Lost.Transactions, s.Lost.Gaps = s.Lost.Transactions[2:4], writeset.Ranges{{First: 30, Last: 31}}
		}, false},
	} {
		s, _ := stored(t)
		s.Losses = []string{"4fcb"}
		c.change(s)
		var text bytes.Buffer
		out := bufio.NewWriter(&text)
		planOf(s, true).WriteSQL(out)
		if err := out.Flush(); err != nil {
			t.Fatal(err)
		}
		if got := bytes.Contains(text.Bytes(), []byte(restoredMark+"4fcb")); got != c.marks {
			t.Errorf("%s: the ledger is marked: got %t, want %t", name, got, c.marks)
		}
	}
}
