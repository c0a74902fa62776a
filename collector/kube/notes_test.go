package kube

import (
	"encoding/json"
	"testing"
	"time"
)

func TestOnlyTheNotesOfARecoveryThatGoesOnArePositions(t *testing.T) {
	const (
		ready      = `"conditions": [{"type": "GaleraReady", "status": "True"}], `
		recovering = `"conditions": [{"type": "GaleraReady", "status": "False", "lastTransitionTime": "2026-05-02T10:00:00Z"}], `
	)
	before, after := time.Date(2026, 5, 2, 9, 0, 0, 0, time.UTC), time.Date(2026, 5, 2, 11, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		status  string
		lastRun time.Time // of the chosen pod
		want    bool
	}{
		{recovering + `"galeraRecovery": {}`, after, true},
		{recovering + `"galeraRecovery": {"bootstrap": {"time": "2026-05-02T10:01:00Z"}}`, before, true},
		{recovering + `"galeraRecovery": {"bootstrap": {"time": "2026-05-02T10:01:00Z"}}`, after, false},
		{recovering + `"galeraRecovery": {"bootstrap": {"time": "2026-03-01T10:01:00Z"}}`, time.Time{}, false},
		{recovering + `"galeraRecovery": {"podsRestarted": true}`, before, false},
		{ready + `"galeraRecovery": {}`, before, false},
		{`"galeraRecovery": {}`, before, false},
	} {
		var r resource
		if err := json.Unmarshal([]byte(`{"status": {`+c.status+`}}`), &r); err != nil {
			t.Fatal(err)
		}
		if got := r.notesHold(c.lastRun); got != c.want {
			t.Errorf("%s, last run at %v: %v", c.status, c.lastRun, got)
		}
	}
}

func TestTheProxyProtocolIsFoundInPerconasConfiguration(t *testing.T) {
	for text, want := range map[string]bool{
		"[mysqld]\nproxy_protocol_networks=*": true, `proxy-protocol-networks = "10.0.0.0/8"`: true,
		"#proxy_protocol_networks=*": false, `proxy_protocol_networks=""`: false, "proxy_protocol_networks=\nport=1": false,
	} {
		if proxyProtocol.MatchString(text) != want {
			t.Errorf("%q", text)
		}
	}
}
