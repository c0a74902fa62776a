package judge

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestEveryEffectHasAJudgement(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "../step.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	effects := 0
	for node := range ast.Preorder(file) {
		spec, ok := node.(*ast.ValueSpec)
		if !ok {
			continue
		}
		effects++
		name, _ := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
		if len(checks[model.Effect(name)]) == 0 {
			t.Errorf("nothing judges %s", spec.Names[0])
		}
	}
	if effects != len(checks) {
		t.Errorf("%d effects, and checks for %d", effects, len(checks))
	}
}
