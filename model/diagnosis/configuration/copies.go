package configuration

import (
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

func findKeptCopies(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		copies := n.Found.Copies
		if len(copies) == 0 || !n.Synced() { // until its SST is complete, the copy may be all the data that it has
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: n.Name + " keeps a copy of its earlier data: " + sizeOf(copies...),
			Why:   "It was made before an SST, and may have rows that no node has now. Nothing removes it unasked.",
		}
		var paths []string
		for _, kept := range copies {
			paths = append(paths, kept.Path)
			f.Evidence = append(f.Evidence, rule.Reported(n, "copy", kept.Path+", "+sizeOf(kept)))
		}
		text := "Once you are sure that no rows are missing, run on its host: rm -r " + strings.Join(paths, " ")
		f.Advice = []step.Step{step.Local(step.On(model.EffectRemove, text, n.ID))}
		out = append(out, f)
	}
	return out
}

// sizeOf adds up the sizes of copies.
func sizeOf(copies ...model.KeptCopy) string {
	var bytes int64
	prefix := ""
	for _, kept := range copies {
		bytes += kept.Size
		if kept.Size == 0 {
			prefix = "at least "
		}
	}
	if prefix != "" && bytes == 0 {
		return "size unknown"
	}
	return prefix + humanize.Bytes(bytes)
}
