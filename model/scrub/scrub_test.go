package scrub

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

const password = "Zq7xK9w"

// In these, # stands for the password.
var (
	statements = []string{
		"CREATE USER app IDENTIFIED BY '#'", `alter user app identified /* new */ by "#"`, "SET PASSWORD = PASSWORD('#')",
		"CHANGE MASTER TO MASTER_PASSWORD='#'", "SET GLOBAL wsrep_sst_auth = 'sst:#'", "SELECT AES_ENCRYPT(card, '#')",
		"GRANT ALL ON *.* TO app -- it's new\nIDENTIFIED BY '#'",
	}
	messages = []string{
		"You have an error in your SQL syntax; check the manual near ''#'' at line 1", "Unknown column '#' in 'SELECT'",
		"Error 1396 on query: 'CREATE USER app IDENTIFIED BY '#''",
	}
)

func FuzzNoPasswordGetsThrough(f *testing.F) {
	for _, rest := range []string{"", " x", "\x1b[2J", "\xff", "\n", "%$;"} {
		f.Add(rest, uint8(200))
		f.Add(rest, uint8(40))
	}
	f.Fuzz(func(t *testing.T, rest string, limit uint8) {
		with := strings.NewReplacer("#", password+rest).Replace
		for _, statement := range statements {
			all := []string{Statement(with(statement), int(limit))}
			for _, message := range messages {
				e := Error(model.ClientError{Message: with(message), Statement: with(statement)})
				all = append(all, e.Message, e.Statement, Message(with(message), with(statement), int(limit)))
			}
			for _, text := range all {
				if strings.Contains(text, password) || text != model.Printable(text, 0) {
					t.Errorf("%q gives %q", with(statement), text)
				}
			}
		}
	})
}

func TestWhatHasNoSecretStays(t *testing.T) {
	const statement = "INSERT INTO t VALUES ('x7')"
	for _, message := range []string{
		"Access denied for user 'app'@'web1' (using password: YES)", "Duplicate entry 'x7' for key 'PRIMARY'",
	} {
		if raw := (model.ClientError{Message: message, Statement: statement}); Error(raw) != raw {
			t.Errorf("%+v", Error(raw))
		}
	}
}

func TestTheTextOfASignalBecomesOneQuotedValue(t *testing.T) {
	if got := Error(model.ClientError{Code: 1213, Message: `Ann "A" owes 5`}).Message; got != `"Ann 'A' owes 5"` {
		t.Error(got)
	}
}
