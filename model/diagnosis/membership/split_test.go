package membership

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestASideThatRejectsQueriesIsNotSaidToAcceptWrites(t *testing.T) {
	title := func(rejects string) string {
		kept, lost := modeltest.Synced("db1"), modeltest.Synced("db2")
		lost.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_reject_queries": rejects}}
		return sidesAtWork([]side{{new(model.Component), []*model.Node{kept}}, {new(model.Component), []*model.Node{lost}}})
	}
	if title("ALL") == title("NONE") {
		t.Errorf("both: %s", title("ALL"))
	}
}
