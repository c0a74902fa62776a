package privacy

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// messageStart matches where a server's words may begin in the text of an action.
var messageStart = regexp.MustCompile(`\b[Ee]rror \d{4}|\b[Uu]ser:? |` + model.LogQuote + "|\\B['\"`]")

// clientName matches user@host.
var clientName = regexp.MustCompile(`([^\s@(]+)@([^\s@,;()]*[^\s@,;().:])`)

// Action redacts a sentence of a plan, a refusal or an outcome. Of a remembered one it masks the marked parts. Any other
// may have passed on an error from anywhere: from where a server's words may begin, it is masked as a message. Before
// that, plain words are galeratop's, even if an account has the same name.
func (r *Redactor) Action(text string) string {
	if r.Marks(text) != nil {
		return r.Sentence(text)
	}
	text = clientName.ReplaceAllStringFunc(r.replaceLongNames(cutRowError(text)), r.client)
	at := len(text)
	if speaker, _, _ := strings.Cut(text, ": "); r.users[speaker] != "" {
		at = 0
	} else if found := messageStart.FindStringIndex(text); found != nil {
		at = found[0]
	}
	return replaceWords(text[:at], r.replaceUnlessPlain) + r.Error(text[at:])
}

// client masks user@host unless it is something else, like an SSH login or a systemd unit.
func (r *Redactor) client(text string) string {
	user, address, _ := strings.Cut(text, "@")
	host := model.WithoutPort(address)
	if _, known := r.hosts[host]; !known && host == address && !localHosts[host] || strings.ContainsAny(text, "'\"`") {
		return text
	}
	return r.User(user) + "@" + r.Host(address)
}

func (r *Redactor) replaceUnlessPlain(word string) string {
	if strings.TrimFunc(word, func(c rune) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }) == "" {
		return word
	}
	return r.replaceWord(word)
}
