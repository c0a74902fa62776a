package humanize

import (
	"regexp"
	"strings"
)

// Command is the place of a command in a sentence, in bytes. It serves only to lay the sentence out.
type Command struct {
	From, To int
	Shell    bool // it is false for SQL
}

const (
	programs = `sudo|ssh|systemctl|journalctl|docker|podman|kubectl|pcs|crm|chown|chmod|restorecon|mariadb-check|` +
		`mysqlcheck|aria_chk|myisamchk|galeratop (?:bundle|check|ddl|doctor|explain|logs|preflight|record|recover|` +
		`replay|report|rolling|salvage|top|verify|writes)`
	statements = `SET GLOBAL|GRANT|INSTALL|KILL|(?:ALTER|ANALYZE|CHECK|OPTIMIZE|REPAIR) TABLE|` +
		`(?:START|STOP) (?:SLAVE|REPLICA)`
)

var (
	// A command begins with a program that we advise, with another word before a path or an option, or with SQL.
	commandStart = regexp.MustCompile(
		`(?:^|[ (])(?:((?:` + programs + `) |` +
			`(?:galeratop|mariadbd?|mysqld?|rm|mv|cp|df|du|ls|kill|touch) [-/])|(?:` + statements + `) )`)
	// Argument matches a word of a command, with the spaces that it has in quotes.
	Argument = regexp.MustCompile("(?:'[^']*'|\"[^\"]*\"|`[^`]*`|\\S)+")
	// proseAgain matches the word with which a sentence goes on after a command.
	proseAgain = regexp.MustCompile(`^(?:a|after|and|as|at|before|but|can|does|for|has|i[fnst]|o[nr]|so|the[nm]?|to|` +
		`when|which|will|with|first|says|shows|lists|brings|reads)[.,:]?$`)
)

// Commands finds the commands in a sentence.
func Commands(text string) (found []Command) {
	for _, start := range commandStart.FindAllStringSubmatchIndex(text, -1) {
		c := Command{From: start[0], Shell: start[2] >= 0}
		if len(found) > 0 && c.From < found[len(found)-1].To {
			continue
		}
		if text[c.From] == ' ' {
			c.From++
		}
		for _, at := range Argument.FindAllStringIndex(text[c.From:], -1) {
			word := text[c.From+at[0] : c.From+at[1]]
			if proseAgain.MatchString(word) {
				break
			}
			c.To = c.From + at[1]
			last := word[len(word)-1:]
			endsItem := last == "," && (c.Shell || startsCommand(text[c.To:]))
			if endsItem || strings.ContainsAny(last, ".:;") {
				break
			}
		}
		found = append(found, c)
	}
	return found
}

func startsCommand(text string) bool {
	const longestStart = 40
	at := commandStart.FindStringIndex(text[:min(len(text), longestStart)])
	return at != nil && at[0] == 0
}

// Unbroken splits a sentence into what must stay on one line: its commands, and its other words.
func Unbroken(text string) (parts []string) {
	done := 0
	for _, c := range Commands(text) {
		parts = append(append(parts, strings.Fields(text[done:c.From])...), text[c.From:c.To])
		done = c.To
	}
	return append(parts, strings.Fields(text[done:])...)
}
