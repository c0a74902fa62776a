package privacy

import "regexp"

// NewValueRedactor returns a Redactor for what leaves the machine. It masks only the values in statements and in
// servers' messages. Accounts and client hosts stay, since whoever is paged needs them to find the application.
func NewValueRedactor() *Redactor {
	r := NewRedactor()
	r.keepsNames = true
	return r
}

// deniedAccount matches a server's refusal up to the end of the account, if nothing is quoted before that.
var deniedAccount = regexp.MustCompile("^[^'\"`]*\\bdenied (?:for|to) user '[^']*'@'[^']*'")

// cutAccount splits a message after the account that it refuses, if that is to be kept.
func (r *Redactor) cutAccount(text string) (kept, rest string) {
	if r.keepsNames {
		kept = deniedAccount.FindString(text)
	}
	return kept, text[len(kept):]
}
