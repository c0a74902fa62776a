package docs

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const printedPage = "../testdata/printed-commands.md"

// changes matches how a statement or command that changes something begins.
var changes = regexp.MustCompile(`\b(?:SET (?:GLOBAL|STATEMENT)(?: \w+)?|SET PERSIST|(?:ALTER|ANALYZE|OPTIMIZE|RENAME|TRUNCATE) TABLE|` +
	`ALTER INSTANCE|FLUSH (?:HOSTS|SSL|LOGS|STATUS|PRIVILEGES)|GRANT\b|REVOKE\b|(?:UN)?INSTALL [A-Z]+|(?:PURGE|RESET) [A-Z]+|` +
	`KILL (?:QUERY|CONNECTION)|XA (?:COMMIT|ROLLBACK)|(?:START|STOP) (?:ALL|SLAVE|REPLICA)|CHANGE (?:MASTER|REPLICATION)|LOAD MYSQL|` +
	`systemctl (?:start|stop|restart|kill|mask|unmask|enable|disable|reset-failed)|galera_new_cluster|galera_recovery|` +
	`pt-online-schema-change|crm_resource|crm_attribute|pcs [a-z]+|` +
	`(?:kubectl|helm)\}? (?:delete|patch|exec|scale|apply|upgrade)|(?:docker|podman) (?:start|stop|kill|rm)|` +
	`chown|chmod|sed -i|cp -a|rm [-/]|mv [-/]|kill -)`)

func verbsIn(text string) (verbs []string) {
	for _, verb := range changes.FindAllString(text, -1) {
		verbs = append(verbs, strings.TrimRight(verb, " -/"))
	}
	return verbs
}

// sourceTexts returns the string literals of the product by folder, and the names of all tests.
func sourceTexts(t *testing.T) (texts map[string]string, tests []string) {
	t.Helper()
	texts = map[string]string{}
	standsIn := regexp.MustCompile(`^internal/(demo|testkit|labtest)`)
	testName := regexp.MustCompile(`(?m)^func (Test\w+)`)
	must(t, filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		folder := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(path)), "../")
		switch {
		case err != nil || !strings.HasSuffix(path, ".go"):
		case strings.HasSuffix(path, "_test.go"):
			for _, m := range testName.FindAllStringSubmatch(read(t, path), -1) {
				tests = append(tests, m[1])
			}
		case !standsIn.MatchString(folder):
			texts[folder] += literals(read(t, path))
		}
		return err
	}))
	return texts, tests
}

func literals(source string) string {
	var s scanner.Scanner
	var all strings.Builder
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if value, err := strconv.Unquote(text); err == nil && kind == token.STRING {
			all.WriteString(value + "\n")
		}
	}
	return all.String()
}

func codeIn(cell string) (spans []string) {
	for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(cell, -1) {
		spans = append(spans, m[1])
	}
	return spans
}

func TestEveryPrintedCommandIsListedWithItsTest(t *testing.T) {
	texts, tests := sourceTexts(t)
	listed := map[string][]string{} // verbs by folder
	for _, table := range strings.Split(read(t, printedPage), "\n## ")[1:] {
		for _, row := range tableRows(table) {
			commands, folders := codeIn(row[0]), codeIn(row[1])
			var source strings.Builder
			for _, folder := range folders {
				source.WriteString(texts[folder])
				listed[folder] = append(listed[folder], verbsIn(strings.Join(commands, "\n"))...)
			}
			for _, command := range commands {
				for part := range strings.SplitSeq(command, "...") {
					if !strings.Contains(source.String(), strings.TrimSpace(part)) {
						t.Errorf("%q is listed, and is not in %s", part, folders)
					}
				}
			}
			if len(row) > 2 {
				namesItsTests(t, row, tests)
			}
		}
	}
	for folder, text := range texts {
		for _, verb := range slices.Compact(slices.Sorted(slices.Values(verbsIn(text)))) {
			if !slices.Contains(listed[folder], verb) {
				t.Errorf("%s has %q: add it to %s", folder, verb, printedPage)
			}
		}
	}
}

func namesItsTests(t *testing.T, row, tests []string) {
	t.Helper()
	named := regexp.MustCompile(`\bTest\w+`).FindAllString(row[2], -1)
	if len(named) == 0 && !strings.HasPrefix(row[2], "never run: ") {
		t.Errorf("%s has neither a test nor a reason", row[0])
	}
	for _, name := range named {
		if !slices.Contains(tests, name) {
			t.Errorf("there is no %s", name)
		}
	}
}
