package catalog

import "testing"

func TestOnlyCountsThatNeverMeetAreApart(t *testing.T) {
	for name, c := range map[string]struct {
		servers []RowCounts
		apart   bool
	}{
		"equal":                       {[]RowCounts{{5, 5}, {5, 5}}, false},
		"written on one node":         {[]RowCounts{{137, 137}, {0, 0}, {0, 0}}, true},
		"still written on one node":   {[]RowCounts{{137, 150}, {0, 0}}, true},
		"replicated, always trailing": {[]RowCounts{{137, 150}, {136, 149}}, false},
		"a TRUNCATE in flight":        {[]RowCounts{{0, 0}, {137, 0}}, false},
		"a server that was not read":  {[]RowCounts{{5}, nil}, false},
	} {
		if RowCountsApart(c.servers) != c.apart {
			t.Errorf("%s: apart is not %v", name, c.apart)
		}
	}
}
