package privacy

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAValueRedactorMasksValuesAndKeepsNames(t *testing.T) {
	for _, c := range []struct {
		kind       model.MarkKind
		text, kept string
	}{
		{model.MarkUser, "shop_app", "shop_app"},
		{model.MarkHost, "10.4.0.7:5123", "10.4.0.7:5123"},
		{model.MarkStatement, "insert into users values ('secret@a.test', 'secr", "insert into users values"},
		{model.MarkMessage, "Duplicate entry 'secret' for key 'email'", "Duplicate entry"},
		{model.MarkMessage, "Duplicate entry 'denied for user 'secret'@'secret''", "Duplicate entry"},
		{model.MarkMessage, "Access denied for user 'app'@'10.4.0.7' to 'secret'", "'app'@'10.4.0.7'"},
		{model.MarkLogLine, "no row for secret@a.test from 10.4.0.7", "10.4.0.7"},
	} {
		got, _ := NewValueRedactor().Mask(c.text, []model.Mark{{Kind: c.kind, To: len(c.text)}})
		if strings.Contains(got, "secr") || !strings.Contains(got, c.kept) {
			t.Errorf("%q became %q, want %q and no value", c.text, got, c.kept)
		}
	}
}

func TestANameIsReplacedInAMessageThatWasSeenBeforeTheName(t *testing.T) {
	const message = "too many connections of shop_app from 10.4.0.7"
	r := NewRedactor()
	r.Error(message)
	for name, learn := range map[string]func(string) string{"shop_app": r.User, "10.4.0.7": r.Host} {
		pseudonym := learn(name)
		if got := r.Error(message); strings.Contains(got, name) || !strings.Contains(got, pseudonym) {
			t.Errorf("got %q, want %s in place of %s", got, pseudonym, name)
		}
	}
}
