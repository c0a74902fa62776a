package program

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	// printedCode matches shell blocks, indented lines and inline code.
	printedCode = regexp.MustCompile("(?m)^```sh\n[^`]*```|^    .*|`[^`\n]+`")
	// printedCommand matches a call of galeratop in such code, up to its comment.
	printedCommand = regexp.MustCompile("(?m)^[ `]*(?:galeratop|go run \\.) ([^#`\n]+)")
)

// PrintedCommands returns the arguments of each call of galeratop on the pages.
func PrintedCommands(t *testing.T, pages ...string) (lines []string) {
	t.Helper()
	for _, page := range pages {
		text, err := os.ReadFile(page)
		Must(t, err)
		code := strings.Join(printedCode.FindAllString(string(text), -1), "\n")
		for _, m := range printedCommand.FindAllStringSubmatch(code, -1) {
			lines = append(lines, strings.TrimSpace(m[1]))
		}
	}
	return lines
}

// Update has the tests rewrite their generated files.
var Update = flag.Bool("update", false, "rewrite generated files")

// shellWord matches a word, or what is between single quotes.
var shellWord = regexp.MustCompile(`'[^']*'|\S+`)

// Shown runs command lines in a new home directory, and returns what the last one has printed.
func Shown(t *testing.T, config string, lines []string, run func(args []string) Outcome) string {
	t.Helper()
	home := t.TempDir()
	t.Chdir(home)
	SetHome(t, home)
	Must(t, os.MkdirAll(".config/galeratop", 0o700))
	Must(t, os.WriteFile(".config/galeratop/config.toml", []byte(config), 0o600))
	var got Outcome
	for _, line := range lines {
		args := shellWord.FindAllString(strings.Replace(line, "db1,db2,db3", "shop-prod", 1), -1)[1:]
		for i := range args {
			args[i] = strings.Trim(args[i], "'")
		}
		got = run(args)
	}
	return strings.ReplaceAll(got.Out+got.Err, home, "~")
}

// DocumentedGrants returns the statements of the block in a page that starts with a comment, as written.
func DocumentedGrants(tb testing.TB, path, comment string) (statements []string) {
	tb.Helper()
	page, err := os.ReadFile(path)
	Must(tb, err)
	_, rest, found := strings.Cut(string(page), "```sql\n-- "+comment)
	if !found {
		tb.Fatalf("the page has no block for %s", comment)
	}
	block, _, _ := strings.Cut(rest, "```")
	for line := range strings.Lines(block) {
		if statement, _, ok := strings.Cut(line, ";"); ok {
			statements = append(statements, statement)
		}
	}
	return statements
}
