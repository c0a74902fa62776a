package humanize

import "testing"

func TestClausesBecomeSentencesAndNamesKeepTheirCase(t *testing.T) {
	got := Join("the node is gone", "", "db1 answers", "max_connections is 9", "It is done.", "Run: KILL 7;")
	if want := "The node is gone. db1 answers. max_connections is 9. It is done. Run: KILL 7;"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
