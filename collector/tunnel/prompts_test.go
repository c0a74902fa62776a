package tunnel

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
)

func TestOnlyAnswersThatStayTheSameAreRemembered(t *testing.T) {
	asked := 0
	l, err := NewLogins(t.Context(), func(string, bool) (string, error) {
		asked++
		return strconv.Itoa(asked), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const key = "Enter passphrase for key 'id': "
	for i, c := range []struct{ asker, text, want string }{
		{"a", key, "1"},
		{"a", key, "2"}, // the first was wrong
		{"b", key, "2"},
		{"a", "me@db1's password: ", "3"},
		{"b", "me@db2's password: ", "4"},
		{"a", "(me@db1) Verification code: ", "5"},
		{"c", "(me@db1) Verification code: ", "6"},
		{"c", "(me@db1) " + key, "7"}, // the host's words
	} {
		if got, _ := l.prompts.answer(question{c.asker, c.text}, topicOf(c.text)); got != c.want {
			t.Errorf("question %d: %q", i, got)
		}
	}
	l.StopAsking()
	t.Setenv(promptVariable, l.prompts.listener.Addr().String())
	var out strings.Builder
	if AnswerSSH(t.Context(), key, &out) != nil || AnswerSSH(t.Context(), "(yes/no)? ", &out) == nil ||
		out.String() != "2\n" {
		t.Errorf("once nobody is asked: %q", &out)
	}
}

func TestAPasswordThatSudoDoesNotReadNeverReachesTheCommand(t *testing.T) {
	right := sudoRight{password: func() string { return "secret" }}
	argv, input := right.Shell("cat")
	cmd := exec.Command("sh", argv[len(argv)-2:]...)
	cmd.Stdin = strings.NewReader(input + "data")
	if out, err := cmd.Output(); string(out) != "data" {
		t.Errorf("%q, %v", out, err)
	}
}
