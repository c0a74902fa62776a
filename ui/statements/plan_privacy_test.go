package statements

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestLiteralsInAPlanAreHiddenAndItsFiguresStay(t *testing.T) {
	e := &console.Env{Privacy: true, Snap: &model.Snapshot{}}
	for line, want := range map[string]string{
		`"attached_condition": "a.c = 'x' and b = \"quoted\" and n > 12",`: `"attached_condition": "a.c = ? and b = ? and n > ?",`,
		`"attached_condition": "a.c = 'it"s 12' and n > 12"`:               `"attached_condition": a.c = ? and n > ?`,
		`"attached_condition": "a.c = \u00274111\u0027"`:                   `"attached_condition": "a.c = ?"`,
		`4111,`:                          ` ?`,
		`"of 4111": 12`:                  `?: ?`,
		`"rows": 4812331,`:               `"rows": 4812331,`,
		`"key_length": "258",`:           `"key_length": "258",`,
		`"data_read_per_join": "12M",`:   `"data_read_per_join": "12M",`,
		`"read_cost": "12.50",`:          `"read_cost": "12.50",`,
		`"message": "12",`:               `"message": "?",`,
		`"key": ["created", "PRIMARY"],`: `"key": ["created", "PRIMARY"],`,
		`"table": {`:                     `"table": {`,
		`"dependent": false,`:            `"dependent": false,`,
		`"created",`:                     `"created",`,
		`}],`:                            `}],`,
	} {
		key, value := JSONMember(line)
		key, value = RedactJSONLine(e, key, value)
		if key+value != want {
			t.Errorf("%s is shown as %s", line, key+value)
		}
	}
}
