package collector

import (
	"testing"

	"github.com/galeratop/galeratop/collector/roster"
)

func TestAForgottenNodeStaysGoneUnderItsHostName(t *testing.T) {
	for _, c := range []struct {
		host     string
		resolves []string
		gone     bool
	}{
		{"third.shop", []string{"10.0.0.3"}, true},
		{"db3.shop", nil, true},
		{"db3.shop", []string{"10.0.0.9"}, false},
		{"db30.shop", nil, false},
	} {
		a := idleAssembler(t)
		a.gone = []*roster.Node{{Name: "db3", Address: "10.0.0.3:3306", Group: "10.0.0.3:4567"}}
		a.hosts[c.host] = nameLookup{addresses: c.resolves}
		if got := a.isGone(c.host+":3306", c.host+":4567"); got != c.gone {
			t.Errorf("got %t for %+v", got, c)
		}
	}
}
