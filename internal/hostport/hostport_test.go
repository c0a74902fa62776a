package hostport

import (
	"reflect"
	"testing"
)

func TestAnAddressKeepsItsHostAndItsOwnPort(t *testing.T) {
	for address, want := range map[string]string{
		"db1": "db1:9", "db1:7": "db1:7", "tcp://db1:7": "db1:7", "::1": "[::1]:9", "[::1]": "[::1]:9", "[::1]:7": "[::1]:7",
	} {
		if got := Complete(address, "9"); got != want || Host(address) != Host(want) {
			t.Errorf("%s: %s", address, got)
		}
	}
}

func TestAGroupKeepsItsEmptyEntries(t *testing.T) {
	for text, want := range map[string]Group{
		"gcomm://":                   {true, []string{""}, ""},
		`"GCOMM://,db1, db2:7/?a=b"`: {true, []string{"", "db1", "db2:7"}, "a=b"},
		"db1,db2":                    {false, []string{"db1", "db2"}, ""},
	} {
		if got := ParseGroup(text); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v", text, got)
		}
	}
}
