package errorlog

import (
	"strings"
	"testing"
)

func TestCleanedLinesKeepAddressesAndLoseSecrets(t *testing.T) {
	const stamp = "2026-11-23 12:00:00 0 [Note] "
	for text, keeps := range map[string]string{
		"WSREP: connection to peer 1a2b with addr tcp://10.0.0.1:4567 timed out":  "tcp://10.0.0.1:4567 timed out",
		"WSREP: (1a2b, 'ssl://[::]:4567') listening at gcomm://a:4567,b:4567":     "b:4567",
		"Access denied for user 'sst'@'localhost' (using password: YES), code 12": "YES), code 12",
		"Running: wsrep_sst_mariabackup --auth 'sst:hunter2'":                     "--auth",
		"Query: CREATE USER x IDENTIFIED BY 'hunter2'":                            "IDENTIFIED BY",
		"Query: CREATE USER x IDENTIFIED BY\n  'hunter2'\n" + stamp + "next":      "next",
		"Query: CREATE USER x IDENTIFIED\n\nBY 'a\nhunter2'":                      "IDENTIFIED",
		"from tcp://sst:hunter2@db1:4567":                                         "from tcp://",
	} {
		var cleaner Cleaner
		var lines []string
		for l, err := range Lines(strings.NewReader(stamp+text), nil) {
			if err != nil {
				t.Fatal(err)
			}
			lines = append(lines, cleaner.Clean(l, 500).Text)
		}
		shown := strings.Join(lines, "\n")
		if strings.Contains(shown, "hunter2") || !strings.Contains(shown, keeps) {
			t.Errorf("%q became %q", text, shown)
		}
	}
}
