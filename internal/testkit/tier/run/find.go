//go:build linux

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A test is one on real programs.
type test struct {
	dir, name string
	tier      string
	traits    []string
	subtests  string // a pattern for them, with its slash
}

func (t test) String() string { return t.dir + "/" + t.name }

// find returns the tests of a checkout that begin with their tier.
func find(checkout fs.FS) (all []test, err error) {
	err = fs.WalkDir(checkout, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(checkout, file)
		if err != nil {
			return err
		}
		found, err := testsIn(file, text)
		all = append(all, found...)
		return err
	})
	return all, err
}

// testsIn refuses a tier in any other place, since its test would skip in go test and never be run here.
func testsIn(file string, text []byte) (found []test, err error) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, decl := range parsed.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Body == nil {
			continue
		}
		for node := range ast.Preorder(f.Body) {
			marks := marksOf(node)
			if marks == nil {
				continue
			}
			if node != f.Body.List[0] || !strings.HasPrefix(f.Name.Name, "Test") {
				return nil, fmt.Errorf("%s, %s: a tier is the first statement of a test", file, f.Name)
			}
			found = append(found, test{dir: path.Dir(file), name: f.Name.Name, tier: marks[0], traits: marks[1:]})
		}
	}
	return found, nil
}

// marksOf returns Gate and Heavy for the statement tier.Gate(t, tier.Heavy), and nil for any other kind.
func marksOf(node ast.Node) (marks []string) {
	statement, ok := node.(*ast.ExprStmt)
	if !ok {
		return nil
	}
	call, ok := statement.X.(*ast.CallExpr)
	if !ok || !slices.Contains([]string{"Quick", "Gate", "Nightly", "OnRequest"}, inTier(call.Fun)) {
		return nil
	}
	for _, e := range slices.Concat([]ast.Expr{call.Fun}, call.Args[1:]) {
		marks = append(marks, inTier(e))
	}
	return marks
}

// inTier returns the name in tier.Name.
func inTier(e ast.Expr) string {
	if selector, ok := e.(*ast.SelectorExpr); ok && fmt.Sprint(selector.X) == "tier" {
		return selector.Sel.Name
	}
	return ""
}

// choose returns the tests for each word: a tier, a trait, one ./DIRECTORY, or a pattern for the start of their names.
// Each word must choose something, or a renamed test would be dropped in silence.
func choose(all []test, words []string) (chosen []test, err error) {
	for _, word := range words {
		name, _, _ := strings.Cut(word, "/")
		pattern, err := regexp.Compile("^" + name)
		if err != nil {
			return nil, err
		}
		before := len(chosen)
		for _, t := range all {
			byMark := t.tier == word || slices.Contains(t.traits, word)
			byDirectory := "./"+t.dir == word && t.tier != "OnRequest"
			byName := strings.HasPrefix(word, "Test") && pattern.MatchString(t.name)
			if byName {
				t.subtests = word[len(name):]
			}
			if byMark || byDirectory || byName {
				chosen = append(chosen, t)
			}
		}
		if len(chosen) == before {
			return nil, fmt.Errorf("no test on real programs has the tier, trait, directory or name %q", word)
		}
	}
	return chosen, nil
}
