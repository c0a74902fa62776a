package db

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/model/sqltext"
)

// The sections from the first of these up to FILE I/O quote statements, accounts and rows.
var (
	clientSections = regexp.MustCompile(`(?m)^(LATEST [A-Z ]+|TRANSACTIONS)$`)
	entryStart     = regexp.MustCompile(`(?m)^(---|\*\*\* |RECORD LOCKS |TABLE LOCK )`)
)

const afterClients = "\n--------\nFILE I/O\n"

// EngineStatusLines returns InnoDB's status text without the secrets of statements and, if private, without all that
// comes from clients. A statement can imitate a heading, so that part ends at the last FILE I/O.
func EngineStatusLines(text string, private bool) []string {
	if at := clientSections.FindStringIndex(text); at != nil && private {
		rest := ""
		if end := strings.LastIndex(text, afterClients); end > at[0] {
			rest = text[end:]
		}
		text = text[:at[0]] + "(transactions, deadlocks and foreign key errors are hidden in privacy mode)" + rest
	}
	lines, from := make([]string, 0, strings.Count(text, "\n")+1), 0
	for _, at := range append(entryStart.FindAllStringIndex(text, -1), []int{len(text)}) {
		entry := strings.TrimSuffix(text[from:at[0]], "\n")
		lines, from = append(lines, strings.Split(sqltext.HideSecrets(entry), "\n")...), at[0]
	}
	return lines
}
