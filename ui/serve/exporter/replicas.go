package exporter

import "github.com/galeratop/galeratop/model"

func replicaFamilies() []family {
	link := []string{"node", "source", "connection"}
	return []family{
		{
			name: "replica_running", labels: link,
			help:    "1 if an asynchronous link both receives and applies.",
			collect: perLink(func(l *model.Source) model.Real { return truth(l.Running()) }),
		},
		{
			name: "replica_data_age_seconds", labels: link,
			help: "How far the replica's data is behind the origin of the writes, through all sources between. It may be a lower bound.",
			collect: perLink(func(l *model.Source) model.Real {
				return model.Real{V: float64(l.Age().V), Known: l.Lag().Known} // behind a stalled source, 0 says nothing
			}),
		},
		{
			name: "replica_lag_seconds", labels: link,
			help:    "That age without the delays that are configured on purpose.",
			collect: perLink(func(l *model.Source) model.Real { return number(l.Lag()) }),
		},
	}
}

func perLink(value func(*model.Source) model.Real) func(*view, adder) {
	return func(v *view, add adder) {
		for _, n := range v.Nodes {
			if !n.Up() {
				continue
			}
			links := n.Links()
			for i := range links {
				add(value(&links[i]), n.Name, v.SourceName(&links[i]), links[i].Connection)
			}
		}
	}
}
