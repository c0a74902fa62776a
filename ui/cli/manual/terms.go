package manual

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kljensen/snowball/english"

	"github.com/galeratop/galeratop/internal/lazy"
)

// fillers say nothing of a subject, although the manual uses some of them rarely.
const fillers = " a about also am an and any anyone are as at be been being but by can could d did do does doing for " +
	"from get gets getting go going got had has have help how i if in into is it its just like ll m me mean means " +
	"my now of on or our please possible re really s should so some something t than that the their them then " +
	"there these they this to us use used using ve very want was way we went were what when where which while " +
	"why will with would you your "

// spellings joins what people write as two words or as one, where the parts alone mean something else.
var spellings = strings.NewReplacer(
	"n't ", " not ", "n’t ", " not ", " cannot ", " not ", " cant ", " not ", " wont ", " not ", " doesnt ", " not ",
	" set up ", " setup ", " setting up ", " setup ", " log in ", " login ", " back up ", " backup ",
	" shut down ", " shutdown ", " roll back ", " rollback ", " fail over ", " failover ", " time out ", " timeout ",
	" timing out ", " timeout ", " times out ", " timeout ", " timed out ", " timeout ",
	" data center", " datacenter", " data centre", " datacenter", " process list", " processlist",
	" post-mortem", " postmortem", " post mortem", " postmortem", " readonly ", " read only ", " e-mail", " email",
	" rid of ", " remove ", " healthcheck", " health check", " splitbrain", " split brain",
	" loadbalancer", " load balancer",
)

// synonyms has a line for each subject that people and the manual name in different words.
const synonyms = `kill terminate abort cancel
query statement sql
connection session thread client process
node server member host machine instance box vm
mariadb mysql mysqld mariadbd database db
idle sleep inactive
privilege permission grant right
account user login credential
setting variable parameter option config configuration
change set modify edit adjust tune increase raise decrease lower reduce bump
drain maintenance
upgrade update patch
restart reboot bounce
remove delete uninstall forget retire decommission drop
replica slave standby secondary
source master
alert notify notification page mail email alarm
silence mute suppress ignore acknowledge dismiss snooze
finding warning problem issue
tls ssl encrypt certificate cert
bastion jump tunnel
colour color theme
hide mask redact anonymize anonymise obfuscate
show list see view display look find identify tell
audit history
differ difference different mismatch inconsistent diverge diff drift
same equal identical consistent match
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
slow expensive heavy costly sluggish
behind lag delay
hang hung stuck stall frozen
kubernetes k8s
container docker podman
balancer proxy lb
demo try practise practice simulate
quit exit leave
pause freeze
several multiple many more
all every whole entire each
fix repair recover
broken broke damaged corrupt corruption
rebuild resync reclone reinitialize reseed
join rejoin
write written wrote
lose lost loss
run ran
copy clipboard
record recording save capture
explain plan optimizer
need require
check test validate verify
usage consume eat hog
cost overhead impact
space full capacity
disk storage volume filesystem
site datacenter dc region
arbitrator garbd arbiter
error fail failure
automatic automatically auto automate
permanent permanently forever
accident accidentally mistake
yesterday night overnight earlier past ago
crash died dead`

var (
	// settingName matches names such as innodb_buffer_pool_size and gcs.fc_limit.
	settingName = lazy.Regexp(`\b[a-z]+(?:_[a-z]+)+\b|\b(?:gcs|gcache|evs|pc|gmcast)\.[a-z]`)
	// nodeName matches names such as db2 and node-3.
	nodeName = lazy.Regexp(`\b(?:db|node|galera|server)-?\d+\b`)
)

// impliedWords adds to a question what its names stand for. The manual cannot list every setting or node.
func impliedWords(question string) string {
	question = nodeName().ReplaceAllString(strings.ToLower(question), "node")
	if settingName().MatchString(question) {
		return question + " variable"
	}
	return question
}

// vague are the stems that a question has whatever its subject is.
const vague = " show see view display look find identifi tell know make take give put keep need one sure thing "

// importance is low for a word such as "again" or "show", however rare it is in the manual. The library's stop words
// include "down", which says much here.
func importance(term string) float64 {
	if (english.IsStopWord(term) && term != "down") || strings.Contains(vague, " "+term+" ") {
		return 0.5
	}
	return 1
}

// stemmer remembers the stems of words, since a search reads the whole manual.
type stemmer map[string]string

// terms returns the stems of a text's words. A name with underscores is one word: who asks for max_connections does
// not ask about connections.
func (s stemmer) terms(text string) (terms []string) {
	between := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }
	for word := range strings.FieldsFuncSeq(spellings.Replace(" "+strings.ToLower(text)+" "), between) {
		stem, known := s[word]
		if !known && !strings.Contains(fillers, " "+word+" ") {
			stem = english.Stem(word, true)
		}
		s[word] = stem
		if stem != "" {
			terms = append(terms, stem)
		}
	}
	return terms
}

// synonyms returns the other terms for the same subject.
func (s stemmer) synonyms(term string) (others []string) {
	for line := range strings.Lines(synonyms) {
		if group := s.terms(line); slices.Contains(group, term) {
			others = append(others, group...)
		}
	}
	return slices.DeleteFunc(others, func(other string) bool { return other == term })
}
