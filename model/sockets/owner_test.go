package sockets

import (
	"slices"
	"testing"
)

func TestSocketsOfAnotherAccountAreLeftOut(t *testing.T) {
	const text = `State Recv-Q Send-Q Local Address:Port Peer Address:Port
LISTEN 0 4096 0.0.0.0:4567 0.0.0.0:* uid:105 ino:7 sk:1
ESTAB 0 0 10.0.0.1:40001 10.0.0.2:4567 uid:105 ino:8 sk:2
ESTAB 0 0 10.0.0.1:40002 10.0.0.3:4567 uid:65534 ino:9 sk:3
ESTAB 0 0 10.0.0.1:40003 10.0.0.4:4567 ino:10 sk:4
ESTAB 0 0 10.0.0.1:4567 10.0.0.5:40004 ino:0 sk:5
`
	for port, want := range map[int][]byte{4567: {2, 5}, 4570: {2, 3, 4, 5}} {
		all, _ := ParseSS(text, port)
		if !slices.EqualFunc(all, want, func(s Socket, host byte) bool { return s.Remote.Addr().As4()[3] == host }) {
			t.Errorf("port %d: %+v", port, all)
		}
	}
}
