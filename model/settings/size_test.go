package settings

import (
	"slices"
	"testing"
)

func TestSizesAreWrittenAsPeopleWriteThem(t *testing.T) {
	for _, c := range [][3]string{
		{"innodb_buffer_pool_size", "17179869184", "16G"},
		{"max_allowed_packet", "16777216", "16M"},
		{"innodb_page_size", "16384", "16K"},
		{"gcache.size", "128M", "128M"},
		{"tmp_table_size", "1610612736", "1536M"},
		{"wsrep_max_ws_size", "2147483647", "2G-1"},
		{"sort_buffer_size", "2097000", "2097000"},
		{"thread_cache_size", "1024", "1024"}, // threads
		{"thread_pool_size", "1024", "1024"},
		{"table_open_cache", "2048", "2048"},
		{"sort_buffer_size", "0", "0"},
	} {
		if got := FormatSize(c[0], c[1]); got != c[2] {
			t.Errorf("%s = %s is written %s, not %s", c[0], c[1], got, c[2])
		}
	}
}

func TestAListThatIsPartOfAnotherLacksTheRest(t *testing.T) {
	for _, c := range [][3]string{{"STRICT,ANSI,PIPES", "ANSI", "STRICT,PIPES"}, {"STRICT", "", "STRICT"}, {"STRICT,ANSI", "ANSI,PIPES", ""}} {
		if got := MissingItems("sql_mode", c[0], c[1]); got != c[2] {
			t.Errorf("%q lacks %q of %q", c[1], got, c[0])
		}
	}
	if got := MissingItems("wsrep_node_name", "a,b", "a"); got != "" {
		t.Errorf("a name is no list: %q", got)
	}
}

func TestListsThatDifferAreShownWithoutWhatTheyHaveInCommon(t *testing.T) {
	got := TrimCommon("sql_mode", []string{"NO_ENGINE,STRICT,ANSI", "ANSI,NO_ENGINE", "NO_ENGINE,ANSI,PIPES"})
	if want := []string{"…STRICT", "ANSI,NO_ENGINE", "…PIPES"}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	if got := TrimCommon("max_connections", []string{"1", "2"}); got[0] != "1" || got[1] != "2" {
		t.Errorf("%q", got)
	}
}
