package judge

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

// A fact can be shown anywhere, but a decision needs one of these readings. They are for the listed packages.
var reserved = []struct {
	ask   string // instead
	is    func(ast.Node) bool
	homes []string
}{
	{"judge.ReadOnly, Rejects or Closed", readsClosingSetting, nil},
	{"judge.LagOf", limitsQueue, nil},
	{"judge.StandingOf", selects("Listed"), []string{
		"model/.", "model/galera", "model/playbook", "collector/.", "collector/preflight/gather",
	}},
	{"Ruling.KeptSide", selects("Ongoing", "Sides.Kept"), []string{"collector/splitbrain"}},
	// These tell of quorum.
	{"Ruling.Kept", selects("WeightOf"), []string{"actions/nodes", "model/diagnosis/membership", "ui"}},
}

func TestNobodyElseDecides(t *testing.T) {
	files, parsed := token.NewFileSet(), 0
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		name := strings.TrimPrefix(filepath.ToSlash(path), root+"/")
		exempt := within(name, "model/judge", "internal/testkit", "internal/demo") || strings.HasSuffix(name, "_test.go")
		if err != nil || exempt || !strings.HasSuffix(name, ".go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		parsed++
		ast.Inspect(file, func(n ast.Node) bool {
			for _, r := range reserved {
				if r.is(n) && !within(name, r.homes...) {
					t.Errorf("%s: ask %s", files.Position(n.Pos()), r.ask)
				}
			}
			call, isCall := n.(*ast.CallExpr)
			return !isCall || !selects("Reported")(call.Fun) // evidence quotes a value, and decides nothing
		})
		return nil
	})
	if err != nil || parsed == 0 {
		t.Fatalf("%d files were read: %v", parsed, err)
	}
}

// within reports whether a file is below one of the folders. One that ends in "/." stands for its own files alone.
func within(file string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool {
		return strings.HasPrefix(file, dir+"/") || filepath.Dir(file)+"/." == dir
	})
}

// selects matches x.Name, and for "Field.Name" also x.Field[i].Name.
func selects(names ...string) func(ast.Node) bool {
	return func(n ast.Node) bool {
		s, ok := n.(*ast.SelectorExpr)
		if !ok {
			return false
		}
		name := s.Sel.Name
		if element, indexed := s.X.(*ast.IndexExpr); indexed {
			if field, ok := element.X.(*ast.SelectorExpr); ok && slices.Contains(names, field.Sel.Name+"."+name) {
				return true
			}
		}
		return slices.Contains(names, name)
	}
}

func readsClosingSetting(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 || !selects("Setting", "Running", "Variable")(call.Fun) {
		return false
	}
	name, ok := call.Args[0].(*ast.BasicLit)
	closing := []string{`"read_only"`, `"super_read_only"`, `"wsrep_reject_queries"`, `"pxc_maint_mode"`}
	return ok && slices.Contains(closing, name.Value)
}

// limitsQueue matches a comparison of the receive queue with a constant other than 0.
func limitsQueue(n ast.Node) bool {
	b, ok := n.(*ast.BinaryExpr)
	if !ok || !slices.Contains([]token.Token{token.LSS, token.LEQ, token.GTR, token.GEQ}, b.Op) {
		return false
	}
	literal, isLiteral := b.Y.(*ast.BasicLit)
	_, isName := b.Y.(*ast.Ident)
	queue := false
	ast.Inspect(b.X, func(n ast.Node) bool {
		queue = queue || selects("RecvQueue")(n)
		return true
	})
	return queue && (isName || (isLiteral && literal.Value != "0"))
}
