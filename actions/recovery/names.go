package recovery

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

func names(nodes []*node) string { return humanize.And(eachName(nodes)) }

func eachName(nodes []*node) []string { return model.Names(modelNodes(nodes)) }

func ids(nodes []*node) []string { return model.IDs(modelNodes(nodes)) }

func row(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: model.Printable(value, 300)}
}
