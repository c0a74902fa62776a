package recovery

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

func names(nodes []*node) string { return phrase.And(eachName(nodes)) }

func eachName(nodes []*node) []string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		out[i] = n.Name
	}
	return out
}

func ids(nodes []*node) []string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		out[i] = n.ID
	}
	return out
}

func row(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: model.Printable(value, 300)}
}
