package privilege

import (
	"slices"
	"strings"
	"testing"
)

func FuzzANameCannotPoseAsAPrivilege(f *testing.F) {
	for _, name := range []string{"shop", "*", "a`, SUPER ON *.* TO `b", "x) ON *.* TO y"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		quoted := "`" + strings.ReplaceAll(name, "`", "``") + "`"
		g := Parse("GRANT INSERT, SELECT (" + quoted + ") ON " + quoted + "." + quoted + " TO `app`@`%`")
		if g.Global || !slices.Equal(g.Privileges, []string{"INSERT", "SELECT (columns)"}) {
			t.Errorf("%+v", g)
		}
	})
}
