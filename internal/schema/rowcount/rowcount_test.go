package rowcount

import "testing"

func TestOnlyCountsThatNeverMeetAreApart(t *testing.T) {
	for name, c := range map[string]struct {
		servers []Seen
		apart   bool
	}{
		"equal":                       {[]Seen{{5, 5}, {5, 5}}, false},
		"written on one node":         {[]Seen{{137, 137}, {0, 0}, {0, 0}}, true},
		"still written on one node":   {[]Seen{{137, 150}, {0, 0}}, true},
		"replicated, always trailing": {[]Seen{{137, 150}, {136, 149}}, false},
		"a TRUNCATE in flight":        {[]Seen{{0, 0}, {137, 0}}, false},
		"a server that was not read":  {[]Seen{{5}, nil}, false},
	} {
		if Apart(c.servers) != c.apart {
			t.Errorf("%s: apart is not %v", name, c.apart)
		}
	}
}
