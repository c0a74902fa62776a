package db

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const root = "../.."

// Each of these jobs is done in one package. The other homes do something that only looks like it.
var reserved = []struct {
	use   string // instead
	is    func(*ast.File, ast.Node) bool
	homes []string
}{
	{"quote", quotes, []string{"internal/quote/", "model/settings/snippets.go"}}, // YAML
	{"db.Dial", dials, []string{"collector/db/connect.go"}},
	{"privilege.Parse", parsesGrants, []string{"collector/db/privilege/"}},
}

func TestThereIsOneWayToTheServer(t *testing.T) {
	files, parsed := token.NewFileSet(), 0
	err := filepath.WalkDir(root, func(at string, _ fs.DirEntry, err error) error {
		name := strings.TrimPrefix(filepath.ToSlash(at), root+"/")
		standsIn := within(name, "internal/testkit/", "internal/labtest/", "internal/demo/")
		exempt := standsIn || strings.HasSuffix(name, "_test.go")
		if err != nil || exempt || !strings.HasSuffix(name, ".go") {
			return err
		}
		file, err := parser.ParseFile(files, at, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		parsed++
		for n := range ast.Preorder(file) {
			for _, r := range reserved {
				if r.is(file, n) && !within(name, r.homes...) {
					t.Errorf("%s: use %s", files.Position(n.Pos()), r.use)
				}
			}
		}
		return nil
	})
	if err != nil || parsed == 0 {
		t.Fatalf("%d files were read: %v", parsed, err)
	}
}

func TestASecondWayIsSeen(t *testing.T) {
	for code, want := range map[string]string{
		`strings.ReplaceAll(s, "'", "''")`:              "quote",
		"strings.NewReplacer(`\\`, `\\\\`, `'`, `\\'`)": "quote",
		"strings.Replace(s, \"`\", \"``\", -1)":         "quote",
		`fmt.Sprintf("_utf8mb4 x'%x'", s)`:              "quote",
		`"SELECT 1 FROM t WHERE a = '" + s + "'"`:       "quote",
		`fmt.Sprintf("STOP SLAVE '%s'", s)`:             "quote",
		`sql.Open("mysql", s)`:                          "db.Dial",
		`my.NewConnector(s)`:                            "db.Dial",
		"regexp.MustCompile(`^GRANT (.*) ON `)":         "privilege.Parse",
		`strings.CutPrefix(s, "GRANT ")`:                "privilege.Parse",
		`"GRANT " + s + " ON *.*"`:                      "",
		"strings.ReplaceAll(s, `'`, `'\\''`)":           "", // for a shell
	} {
		imports := `import ("database/sql"; "regexp"; "strings"; my "github.com/go-sql-driver/mysql")`
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p;"+imports+"; var _ = "+code, 0)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for n := range ast.Preorder(file) {
			for _, r := range reserved {
				if r.is(file, n) {
					got = r.use
				}
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}

func within(file string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(file, prefix) })
}

// uses matches one of the names of an imported package, under whatever name it is imported.
func uses(file *ast.File, n ast.Node, imported string, names ...string) bool {
	s, ok := n.(*ast.SelectorExpr)
	if !ok || !slices.Contains(names, s.Sel.Name) {
		return false
	}
	x, ok := s.X.(*ast.Ident)
	return ok && slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool {
		return textOf(i.Path) == imported && x.Name == cmp.Or(i.Name, ast.NewIdent(path.Base(imported))).Name
	})
}

// textOf returns the value of a string literal, and "" for any other node.
func textOf(n ast.Node) string {
	literal, ok := n.(*ast.BasicLit)
	if !ok {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value)
	return text
}

// closed matches text in which every quote is closed.
const closed = "(?:[^'`]|'[^']*'|`[^`]*`)*"

var (
	// A keyword, and then a quote that is left open for a value or holds a verb of fmt.
	opensQuote = regexp.MustCompile("^" + closed + `\b(?:SELECT|SHOW|SET|WHERE|AND|FROM|USE|LIKE|SLAVE|CHANNEL|MASTER|TABLE)\b` +
		closed + "['`](?:$|%[sv])")
	hexLiteral = regexp.MustCompile(`_utf8\w* [xX]'`)
)

func quotes(file *ast.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || !uses(file, call.Fun, "strings", "Replace", "ReplaceAll", "NewReplacer") {
		return opensQuote.MatchString(textOf(n)) || hexLiteral.MatchString(textOf(n))
	}
	pairs := call.Args
	if !uses(file, call.Fun, "strings", "NewReplacer") {
		pairs = pairs[1:]
	}
	for i := 0; i+1 < len(pairs); i += 2 {
		from, to := textOf(pairs[i]), textOf(pairs[i+1])
		if (from == "'" && (to == "''" || to == `\'`)) || (from == "`" && to == "``") {
			return true
		}
	}
	return false
}

func dials(file *ast.File, n ast.Node) bool {
	return uses(file, n, "database/sql", "Open", "OpenDB") || uses(file, n, "github.com/go-sql-driver/mysql", "NewConnector", "MySQLDriver")
}

var partOfGrant = regexp.MustCompile(`GRANT | ON \\?\*\\?\.\\?\*|DEFAULT ROLE`)

// parsesGrants matches a search for the words of a grant.
func parsesGrants(file *ast.File, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return false
	}
	searches := uses(file, call.Fun, "regexp", "Compile", "MustCompile", "MatchString") ||
		uses(file, call.Fun, "strings", "HasPrefix", "CutPrefix", "TrimPrefix", "Cut", "Contains", "Index", "Split")
	for part := range ast.Preorder(call) {
		if searches && partOfGrant.MatchString(textOf(part)) {
			return true
		}
	}
	return false
}
