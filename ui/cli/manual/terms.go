package manual

import (
	"strings"
	"unicode"

	"github.com/kljensen/snowball/english"
)

// fillers say nothing of a subject, although the manual uses some of them rarely.
const fillers = " a about am an and any are at be by can could do does for from get has have how i if in is it " +
	"its me mean means my of on or our s should so some something t that the there this to use used using want " +
	"was way we what when where which why will with would you your "

// synonyms has a line for each subject that people and the manual name in different words.
const synonyms = `kill terminate abort cancel
query statement sql
connection session thread client process
node server member host machine instance
idle sleep inactive
privilege permission grant right
account user login credential
setting variable parameter option
config configuration configure
drain maintenance
upgrade update patch
restart reboot
remove delete uninstall forget retire decommission
replica slave
source master
alert notify notification page mail email alarm
silence mute suppress ignore acknowledge dismiss
finding warning problem
tls ssl encrypt certificate
bastion jump tunnel
colour color theme
hide mask redact
show list see view display
audit history
compare differ consistent diff drift
schema ddl alter migration
move migrate convert
single standalone
watch monitor
incident outage downtime
evidence diagnostics
start boot
stop shutdown
add create new
disable off
file path location
backup dump
large big size huge
slow expensive heavy costly
behind lag delay
kubernetes k8s
container docker podman
balancer proxy
demo try practise practice simulate
quit exit leave
pause freeze
several multiple many more
fix repair recover
broken damaged corrupt
rebuild resync reclone
write written wrote
copy clipboard
record recording save capture
explain plan optimizer
need require
check test validate
cost overhead impact
space full capacity
crash died dead`

// stemmer remembers the stems of words, since a search reads the whole manual.
type stemmer map[string]string

// terms returns the stems of a text's words, each between spaces.
func (s stemmer) terms(text string) string {
	between := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	var terms strings.Builder
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), between) {
		stem, known := s[word]
		if !known && !strings.Contains(fillers, " "+word+" ") {
			stem = " " + english.Stem(word, true)
		}
		s[word] = stem
		terms.WriteString(stem)
	}
	return terms.String() + " "
}

// synonyms returns the other terms for the same subject, each between spaces.
func (s stemmer) synonyms(term string) (others []string) {
	for line := range strings.Lines(synonyms) {
		group := s.terms(line)
		if !strings.Contains(group, " "+term+" ") {
			continue
		}
		for other := range strings.FieldsSeq(group) {
			if other != term {
				others = append(others, " "+other+" ")
			}
		}
	}
	return others
}
