package model

import (
	"strconv"
	"testing"
)

func TestTheCommonestErrorLeadsAfterManyOtherKinds(t *testing.T) {
	var all ClientErrors
	added := 0
	add := func(code int, user string) {
		all.Add(ClientError{Code: code, User: user})
		added++
	}
	for i := range 10 * mostKinds {
		add(1062, "tenant"+strconv.Itoa(i))
		add(1062, "tenant"+strconv.Itoa(i))
		if i > mostKinds {
			add(1146, "shop")
		}
	}
	if all.List[0].Code != 1146 || len(all.List) > mostKinds || all.Total() != added {
		t.Errorf("got %+v first of %d kinds and %d errors, want 1146 and %d",
			all.List[0], len(all.List), all.Total(), added)
	}
}
