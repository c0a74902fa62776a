package gtid

import (
	"strconv"
	"strings"
	"testing"
)

// Set difference is checked against bit masks for every small set.
func TestTransactionsThatASourceLacksAreFoundInSetsOfGTIDs(t *testing.T) {
	write := func(set int) string {
		var parts []string
		for i := range 5 {
			if set&(1<<i) != 0 {
				parts = append(parts, strconv.Itoa(i+1))
			}
		}
		if parts == nil {
			return "other:1-9"
		}
		return "other:1-9,\nU:" + strings.Join(parts, ":")
	}
	for a := range 32 {
		for b := range 32 {
			got := 0
			missing, _ := ParseSet(Missing(write(a), write(b), "u"))
			for _, r := range missing["u"] {
				for i := r.from; i <= r.to; i++ {
					got |= 1 << (i - 1)
				}
			}
			if got != a&^b {
				t.Fatalf("%s without %s: %05b, not %05b", write(a), write(b), got, a&^b)
			}
		}
	}
	if got := Missing("u:1-100,v:3", "u:1-40:42-90", "u"); got != "u:41:91-100" {
		t.Error(got)
	}
}

// Positions are interpolated into SQL for another server.
func TestAPositionIsNothingButNumbers(t *testing.T) {
	for text, want := range map[string]string{
		"0-1-9,7-1-8006":  "0-1-9,7-1-8006",
		" 0-1-9 , 7-1-1 ": "0-1-9,7-1-1",
		"7-1-5,0', global init_connect='grant-1-2": "7-1-5",
		"1-2, -1-2-3, 4-5-6-7, 99999999999-1-1":    "",
		"":                                         "",
	} {
		if got := Parse(text).String(); got != want {
			t.Errorf("%q is %q", text, got)
		}
	}
}

func TestTransactionsWithATagAreTheirOwn(t *testing.T) {
	set, whole := ParseSet("U:1-5:backup:1-3,v:7")
	other, _ := ParseSet("u:1-9,v:1-9")
	if got := set.Without(other).String(); !whole || got != "u:backup:1-3" {
		t.Errorf("%v %q", whole, got)
	}
}

// Applied and received sets are concatenated before parsing.
func TestRangesThatOverlapAreOne(t *testing.T) {
	if set, _ := ParseSet("u:5-9:1-3,v:1,u:2-4:7,v:3"); set.String() != "u:1-9,v:1:3" {
		t.Error(set)
	}
}

func TestOnlyTransactionsOfOneServerHaveAnOrder(t *testing.T) {
	const a, b = "4e2e5177-fb05-11f1-bcfb-02fc00000001", "5f75fb5f-fe26-11f1-b832-02fc00000001"
	for pair, want := range map[[2]string]bool{
		{a + ":9", a + ":10"}: true, {a + ":10", a + ":9"}: false, {a + ":9", a + ":9"}: false, {a + ":9", b + ":10"}: false,
		{a + ":tag:9", a + ":10"}: false, {"ANONYMOUS", "ANONYMOUS"}: false, {"", a + ":1"}: false,
	} {
		if got := Earlier(pair[0], pair[1]); got != want {
			t.Errorf("%s before %s: %v", pair[0], pair[1], got)
		}
	}
}

// A truncated set would otherwise look like a smaller one.
func TestASetThatWasCutOffIsKnown(t *testing.T) {
	for text, want := range map[string]bool{"": true, "u:1-5": true, "u:1-5,": true, "u:1-5…": false, "u:1-5,v…": false, "u:1-5,v:": false, "u:5-1": false} {
		if _, whole := ParseSet(text); whole != want {
			t.Errorf("%q: %v", text, whole)
		}
	}
}

func TestOnlyASingleTransactionGetsIntoAStatement(t *testing.T) {
	const uuid = "4e2e5177-fb05-11f1-bcfb-02fc00000001"
	for text, want := range map[string]string{
		uuid + ":5": uuid + ":5", strings.ToUpper(uuid) + ":backup:7": uuid + ":backup:7",
		uuid + ":5-6": "", uuid + ":5:7": "", uuid: "", "ANONYMOUS": "", "": "", uuid + ":5'; DROP": "", uuid + ":0": "",
	} {
		if got := Single(text); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}
