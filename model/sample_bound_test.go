package model

import "testing"

func TestAServerThatAlsoListensOnLoopbackIsOneMember(t *testing.T) {
	for announced, want := range map[string]string{
		"10.0.0.1,127.0.0.1:0,127.0.0.1,10.0.0.2:3307,db3:3306": "10.0.0.1:3306,10.0.0.2:3307,db3:3306",
		"10.0.0.1:3306,127.0.0.1:3307,,127.0.0.1:3308":          "10.0.0.1:3306,127.0.0.1:3307,,127.0.0.1:3308",
	} {
		if got := new(Server).FillPorts(announced); got != want {
			t.Errorf("%s: %s", announced, got)
		}
	}
}
