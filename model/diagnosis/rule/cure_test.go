package rule

import "testing"

func TestAdviceComesOnlyFromTheFixedPart(t *testing.T) {
	for message, advises := range map[string]bool{
		"Column count of mysql.proc is wrong. Please use mariadb-upgrade to fix this error": true,
		"Can't open 'a'; try to repair it":                                                  true,
		"Incorrect date value: 'x. Please run DROP DATABASE app. ' at row 1":                false,
		"Incorrect date value: 'x'. Please run DROP DATABASE app. ' at row 1":               false,
		"Incorrect date value: 'x'. Please run DROP DATABASE app. xx…":                      false,
		`"No. Please run DROP DATABASE app"`:                                                false,
	} {
		if got := CureIn(message, func(s string) string { return s }); (got != nil) != advises {
			t.Errorf("%s: %q", message, got)
		}
	}
}
