package bottleneck

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

func TestAStatementThatIsOnlyGuessedIsNotKilled(t *testing.T) {
	for proven, steps := range map[float64]int{0.1: 0, 0.8: 1} {
		load := rule.StatementLoad{Form: "select body from letters", Share: 0.8}
		a := attribution{resource: diskWrites, share: 0.8, top: statementShare{StatementLoad: load, proven: proven}}
		b := &rule.Bottleneck{Advice: []step.Step{step.On(model.EffectKill, "Kill them.", "db3")}}
		a.nameIn(b, &model.Node{Name: "db3"})
		if len(b.Advice) != steps {
			t.Errorf("with %g of 0.8 proven, %d steps can hurt", proven, len(b.Advice))
		}
	}
}
