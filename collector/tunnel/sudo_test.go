package tunnel

import "testing"

func TestAPasswordIsAskedForOnlyIfItCanHelp(t *testing.T) {
	for said, wanted := range map[string]bool{
		"sudo: a password is required":                 true,
		"sudo: sorry, you must have a tty to run sudo": false,
	} {
		asked := false
		l, err := NewLogins(t.Context(), func(string, bool) (string, error) {
			asked = true
			return "", nil
		})
		if err != nil {
			t.Fatal(err)
		}
		h := &hostLogin{}
		h.prompts = l.prompts
		right, err := h.trySudo(t.Context(), &Access{Argv: []string{"sh", "-c", "echo " + said + " >&2; exit 1"}}, "db1")
		if err != nil || right.NoRoot == nil || asked != wanted {
			t.Errorf("%s: asked %t, %+v, %v", said, asked, right, err)
		}
		l.Close()
	}
}
