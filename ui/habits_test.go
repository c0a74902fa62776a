package ui

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// click clicks the first occurrence of text below the header.
func (s *screen) click(text string) *screen {
	s.t.Helper()
	for y, line := range s.Text() {
		if y >= header && strings.Contains(line, text) {
			return s.Press(fmt.Sprintf("\x1b[<0;%d;%dM", cellOf(line, text)+1, y+1))
		}
	}
	return s.Has(text)
}

// sent returns the payloads of the OSC sequences of one kind.
func (s *screen) sent(kind string) (out []string) {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	for _, m := range regexp.MustCompile("\x1b\\]"+kind+";([^\a]*)\a").FindAllSubmatch(s.out.bytes, -1) {
		out = append(out, string(m[1]))
	}
	return out
}

func TestAClickSelectsTheRowUnderItAndSortsByAHead(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(2)
		for _, c := range [][2]string{{"1", "db2  "}, {"1", "report"}, {"1", "db3  "}, {"2", "db3  "}, {"4", "report"}} {
			if got := s.Press(c[0]).click(c[1]).Selected(); !strings.Contains(got, c[1]) {
				t.Errorf("pane %s, %q: %q is selected", c[0], c[1], got)
			}
		}
		s.click("user").Row(-1).Has("sorted by user, smallest first")
		s.click("user").Row(-1).Has("sorted by user, largest first")
	})
}

func TestKeysOfPagersMoveThroughLists(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) {
		first := s.Tick(1).Press("4", "/", "node:db", "Enter", "g").Selected()
		for _, keys := range [][2]string{{"\x04", "\x15"}, {"n", "N"}} {
			if s.Press(keys[0]).Selected() == first || s.Press(keys[1]).Selected() != first {
				t.Errorf("%q do not go there and back", keys)
			}
		}
	})
}

func TestThePaletteFindsAbbreviationsAndOffersWhatWasUsedLast(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press(":", "prvcy", "Enter").Row(0).Has("PRIVACY")
		s.Press(":", "Enter").Row(0).Lacks("PRIVACY")
		for _, word := range []string{"alert", "oldest"} {
			s.Press(":", word, "Enter").Row(-1).Has("no such command")
		}
	})
}

func TestRowsAreCopiedAsTheyMayBeShown(t *testing.T) {
	watch(t, cluster(3), withTerminal(console.Options{}), 80, 24, func(s *screen) {
		copied := func(keys ...string) string {
			all := s.Press(keys...).sent("52;c")
			text, _ := base64.StdEncoding.DecodeString(all[len(all)-1])
			return string(text)
		}
		s.Tick(1).Press("4").click("report")
		if text := copied("y"); !strings.Contains(text, "user: report\n") {
			t.Errorf("the row: %s", text)
		}
		if text := copied("Y"); !strings.Contains(text, "|\n|---|") || !strings.Contains(text, "| report |") {
			t.Errorf("the list: %s", text)
		}
		if text := copied("P", "Y"); strings.Contains(text, "| report |") || strings.Contains(text, "'") {
			t.Errorf("with privacy: %s", text)
		}
	})
}

func TestTheBellRingsOnceWhenTheVerdictGetsWorseAndOnlyIfWanted(t *testing.T) {
	for bell, want := range map[bool]int{true: 2, false: 0} {
		watch(t, cluster(3), withTerminal(console.Options{Bell: bell}), 80, 24, func(s *screen) {
			for _, level := range []model.Level{model.LevelOK, model.LevelWarning, model.LevelOK, model.LevelWarning, model.LevelCritical, model.LevelCritical} {
				snap := s.world.Next()
				snap.Cluster, snap.Headline.Level = "shop\a\x1b]9;x", level
				s.feed.ch <- snap
				s.settle()
			}
			if titles := s.sent("2"); len(s.sent("9")) != want || !strings.HasPrefix(titles[len(titles)-1], "CRITICAL shop") {
				t.Errorf("notified %q, titles %q", s.sent("9"), titles)
			}
		})
	}
}
