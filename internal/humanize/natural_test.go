package humanize

import (
	"slices"
	"testing"
)

func TestNamesAreOrderedAsPeopleCount(t *testing.T) {
	names := []string{"db10", "db2", "db1", "web", "db1-b", "db01", "127.0.0.12:3306", "127.0.0.2:3306", ""}
	slices.SortStableFunc(names, CompareNatural)
	want := []string{"", "127.0.0.2:3306", "127.0.0.12:3306", "db1", "db01", "db1-b", "db2", "db10", "web"}
	if !slices.Equal(names, want) {
		t.Errorf("ordered as %q", names)
	}
}
