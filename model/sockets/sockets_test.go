package sockets

import (
	"net/netip"
	"testing"
	"time"
)

// These are from real members: sound, behind a path that drops large packets, and behind a firewall.
const seen = `State      Recv-Q Send-Q Local Address:Port  Peer Address:Port Process
ESTAB      0      0      10.0.0.1:4567 10.0.0.2:52866
	 ts sack bbr rto:212 rtt:8.37/14.623 ato:40 mss:1448 data_segs_out:815 lastrcv:212 lastack:168 minrtt:0.008
LAST-ACK   0      8037   [::ffff:10.0.0.1]:4567 [::ffff:10.0.0.3]:37324
	 ts sack rto:3264 backoff:4 rtt:1.069/1.823 mss:1448 bytes_retrans:7240 data_segs_out:67 lastrcv:2212 ` +
	`lastack:1712 unacked:6 retrans:1/5 lost:5 sacked:1 notsent:1117 minrtt:0.008
FIN-WAIT-1 0      777    10.0.0.1:49688 10.0.0.4:4567
	 ts sack rto:6656 backoff:5 mss:1448 bytes_retrans:1280 lastrcv:8436 lastack:8436 unacked:1 retrans:1/6 lost:1
SYN-SENT   0      1      fd00::1%eth0:37838 fd00::4:4567
	 bbr rto:1000 mss:524 lastrcv:11416160 lastack:11416160 unacked:1
ESTAB      0      508    10.0.0.1:4567 10.0.0.5:49688
	 ts sack rto:212 backoff:2 rtt:9.119/14.993 mss:1448 lastrcv:2412 notsent:508 minrtt:0.013
ESTAB      0      296    10.0.0.1:4567 10.0.0.6:49688
	 ts sack rto:1212 rtt:930.2/14.993 mss:1448 lastrcv:412 unacked:2 minrtt:0.013
`

func TestRealSocketsAreJudged(t *testing.T) {
	type verdict struct {
		remote                           string
		alive, large, stalled, congested bool
	}
	want := []verdict{
		{remote: "10.0.0.2:52866", alive: true},
		{remote: "10.0.0.3:37324", large: true},
		{remote: "10.0.0.4:4567"},
		{remote: "[fd00::4]:4567"},
		{remote: "10.0.0.5:49688", alive: true}, // the peer does not read
		{remote: "10.0.0.6:49688", alive: true, congested: true},
	}
	all, ok := ParseSS(seen, 4567)
	if !ok || len(all) != len(want) {
		t.Fatalf("%v, %+v", ok, all)
	}
	for i, s := range all {
		if got := (verdict{s.Remote.String(), s.Alive(), s.LosesLarge(), s.Stalled(), s.Congested()}); got != want[i] {
			t.Errorf("got %+v, want %+v", got, want[i])
		}
	}
}

func TestOnlyRecentLossCounts(t *testing.T) {
	var h History
	now := time.Now()
	lossy := func(after time.Duration, sent, resent, needless float64) bool {
		all := []Socket{{State: Established, Sent: sent, Resent: resent, Needless: needless}}
		h.Add(all, now.Add(after))
		return all[0].Lossy()
	}
	if lossy(0, 1000, 500, 0) || lossy(time.Second, 1100, 520, 20) {
		t.Error("old and needless retransmissions count as loss")
	}
	if !lossy(2*time.Second, 1200, 540, 20) {
		t.Error("20 of 200 packets are no loss")
	}
	if lossy(time.Minute, 1400, 540, 20) {
		t.Error("the loss is remembered after a minute")
	}
}

func TestProcNeedsTheListeningSocket(t *testing.T) {
	lines := []string{
		"5: 0300000A:C218 0100000A:11D7 01 00000309:00000000 01:000003BD 00000006   102",
		"6: 0000000000000000FFFF00000300000A:11D7 0000000000000000FFFF00000200000A:C218 02 0:0 01:0 00000000",
		"0: 00000000:11D7 00000000:0000 0A 00000000:00000000 00:00000000 00000000   102",
	}
	if _, ok := ParseProc(lines[:2], 4567); ok {
		t.Error("another network's sockets pass for the server's")
	}
	all, ok := ParseProc(lines, 4567)
	first := Socket{
		State: Established, Queue: 777, Retries: 6,
		Local: netip.MustParseAddrPort("10.0.0.3:49688"), Remote: netip.MustParseAddrPort("10.0.0.1:4567"),
	}
	if !ok || len(all) != 2 || all[0] != first || all[1].Remote.String() != "10.0.0.2:49688" {
		t.Errorf("%v, %+v", ok, all)
	}
}

func FuzzParsers(f *testing.F) {
	f.Add(seen)
	f.Fuzz(func(t *testing.T, text string) {
		fromSS, _ := ParseSS(text, 4567)
		fromProc, _ := ParseProc([]string{text}, 4567)
		if len(fromSS) > most || len(fromProc) > 1 {
			t.Errorf("%d and %d sockets", len(fromSS), len(fromProc))
		}
	})
}
