package checks

import (
	"cmp"
	"testing"
)

func TestAClientCountsForTheMostSpecificAccount(t *testing.T) {
	all := []account{{host: "%"}, {host: "10.%"}, {host: "10.1.%"}, {host: "10.2.0.0/255.255.0.0"}, {host: "web1"}}
	for client, want := range map[string]string{
		"10.1.0.7": "10.1.%", "10.9.0.7": "10.%", "10.2.3.4": "10.2.0.0/255.255.0.0", "localhost": "%", "WEB1": "web1",
		"web2": "",
	} {
		if got := cmp.Or(accountOf(all, client), &account{}).host; got != want {
			t.Errorf("%s counts for %q, want %q", client, got, want)
		}
	}
}
