package timeline

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

func conclusionsOf(t *testing.T, text string, o Options, topic Topic) []Conclusion {
	t.Helper()
	open := func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }
	a, err := Read(t.Context(), []Source{{Name: "db1.err", Open: open}}, o)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(a.Conclusions, func(c Conclusion) bool { return c.Topic != topic })
}

func TestWarningsAreCountedByPatternAndRedacted(t *testing.T) {
	l := logOf("db1").start(1).say("Warning", "a warning of every start").synced()
	for i := range 43 {
		l.at(100+i).say("Warning", "Client %d at 192.0.2.%d, alice@shop7, sent 'secret%d'", i, i, i)
	}
	got := conclusionsOf(t, l.String(), Options{Redact: privacy.NewRedactor().LogLine}, TopicWarnings)
	if len(got) != 1 || got[0].Count != 43 || got[0].Level != model.LevelNotice || got[0].Advice != "" {
		t.Fatalf("%+v", got)
	}
	for _, private := range []string{"192.0.2", "alice", "shop7", "secret"} {
		if quote := got[0].Evidence[0].Text; strings.Contains(quote, private) {
			t.Errorf("%s is in %s", private, quote)
		}
	}
}

func TestALogOfNothingButProbesIsNotCalledEmpty(t *testing.T) {
	l := logOf("db1").say("Warning", "Aborted connection 9 to db: 'unconnected' user: 'unauthenticated' host: 'lb' "+
		"(This connection closed normally without authentication)")
	if got := conclusionsOf(t, l.String(), Options{}, TopicWarnings); len(got) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestADonorsErrorsPointToTheJoinerThatWentAway(t *testing.T) {
	l := logOf("db1").say("ERROR", "WSREP: async IST sender failed to serve tcp://192.0.2.3:4568: "+
		"Failed to write: Connection reset by peer")
	l.say("ERROR", "mariadb-backup finished with error: 1.")
	if got := conclusionsOf(t, l.String(), Options{}, TopicError); len(got) != 1 || got[0].Cause != "joiner-left" {
		t.Errorf("%+v", got)
	}
}

func TestOneAbortedConnectionBesideEventsIsNotQuoted(t *testing.T) {
	l := logOf("db1").start(1).synced()
	l.at(100).say("Warning", "Aborted connection 9 to db: 'unconnected' user: 'mon' host: 'ws' "+
		"(Got an error reading communication packets)")
	if got := conclusionsOf(t, l.String(), Options{}, TopicWarnings); len(got) != 0 {
		t.Errorf("%+v", got)
	}
	if got := conclusionsOf(t, l.String(), Options{All: true}, TopicWarnings); len(got) != 1 {
		t.Errorf("with All: %+v", got)
	}
}

func TestALargeWriteSetIsToldBeforeWhatFollowedIt(t *testing.T) {
	for size, want := range map[int][]int{128 << 20: {1, 2}, 300 << 20: {1, 1, 2}} {
		l := logOf("db1").start(1).synced()
		l.at(100).say("Note", "WSREP: Created page /var/lib/mysql/gcache.page.000003 of size %d bytes", size)
		l.at(110).say("Warning", "WSREP: Failed to report last committed 5120, -110 (Connection timed out)")
		for i := range 2 {
			l.at(120+i).say("Warning", "Aborted connection 0 to db: 'unconnected' (Too many connections)")
		}
		var counts []int
		for _, c := range conclusionsOf(t, l.String(), Options{}, TopicWarnings) {
			counts = append(counts, c.Count)
		}
		if !slices.Equal(counts, want) {
			t.Errorf("a page of %d bytes: %v", size, counts)
		}
	}
}
