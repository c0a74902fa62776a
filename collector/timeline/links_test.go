package timeline

import (
	"fmt"
	"slices"
	"testing"
)

const ownEnd = "WSREP: (a86f87cb-9a9c, 'tcp://0.0.0.0:4567') "

func (l *log) loses(peer byte) *log {
	const line = "connection to peer %08x-8000 with addr tcp://10.0.0.%c:4567 timed out, no messages seen in PT3S"
	return l.say("Note", ownEnd+line, peer, peer)
}

func (l *log) triesInVain() *log {
	const line = "connection to peer 00000000-0000 with addr tcp://10.0.0.3:4567 timed out, no messages seen in PT3S"
	return l.say("Note", ownEnd+line)
}

func (l *log) regains(peer byte) *log {
	return l.say("Note", ownEnd+"connection established to %08x-8000 tcp://10.0.0.%c:4567", peer, peer)
}

func TestBrokenLinksAreToldFromCrashes(t *testing.T) {
	for name, c := range map[string]struct {
		happen func(db1, db3 *log)
		want   []string
	}{
		"relayed": {func(db1, _ *log) { db1.at(10).loses('3').at(60).loses('3') }, []string{"link-down [db1 db3]"}},
		"briefly, by both logs": {func(db1, db3 *log) {
			db1.at(10).loses('3').at(22).loses('3')
			db3.at(11).loses('1').at(23).loses('1')
		}, []string{"link-down [db1 db3]"}},
		"again and again": {func(db1, _ *log) {
			for i := range 4 {
				db1.at(10 + 8*i).loses('3').at(12 + 8*i).regains('3')
			}
		}, []string{"link-breaks [db1 db3]"}},
		"a crash": {func(db1, _ *log) {
			db1.at(10).loses('3').at(40).view(11, "db1", "db2").at(200).loses('3').at(300).regains('3')
		}, nil},
		"the log ends with attempts": {func(db1, _ *log) {
			db1.at(9).regains('3').at(10).triesInVain().at(14).triesInVain().at(18).triesInVain()
		}, []string{"link-down [db1 db3]"}},
		"an attempt times out after the link is back": {func(db1, _ *log) {
			db1.at(10).loses('3').at(12).regains('3').say("Note", ownEnd+"turning message relay requesting off")
			db1.at(14).triesInVain().at(200).synced()
		}, nil},
		"Galera 3 times out on its own address": {func(db1, _ *log) {
			const line = "WSREP: (00000031, 'tcp://0.0.0.0:4567') connection to peer 00000031 with addr " +
				"tcp://192.0.2.1:4567 timed out, no messages seen in PT3S"
			db1.at(10).say("Note", line).at(200).synced()
		}, nil},
		"one hiccup": {func(db1, _ *log) { db1.at(10).loses('3').at(12).regains('3').at(200).synced() }, nil},
	} {
		db1, db2, db3 := trio(false)
		c.happen(db1, db3)
		var got []string
		for _, told := range readLogs(t, db1, db2, db3).on(TopicLink) {
			got = append(got, fmt.Sprint(told.Cause, " ", told.Nodes))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
