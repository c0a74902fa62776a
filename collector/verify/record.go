package verify

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

func (r *Result) whatDiffers() string {
	var tables []string
	for i := range r.Tables {
		if r.Tables[i].Verdict == Different {
			tables = append(tables, r.Tables[i].Name)
		}
	}
	return cmp.Or(humanize.Some(tables), "the definitions of tables")
}

// Record stores which members differ, or were read whole and are equal, for the diagnosis and recover. Equal rows
// say nothing of damage, which may be in an index that the comparison did not read.
func (r *Result) Record(store *splitbrain.Store, s *model.Snapshot) error {
	if s == nil || r == nil {
		return nil
	}
	noMajority := len(r.Outliers) == 0 && len(r.UnlikeSource) == 0
	var compared, unequal []string
	for _, server := range r.Servers {
		if server.Excluded != "" || s.Members().Node(server.ID) == nil {
			continue
		}
		compared = append(compared, server.ID)
		if r.Differs() && (noMajority || slices.Contains(r.Outliers, server.Name)) {
			unequal = append(unequal, server.ID)
		}
	}
	switch {
	case len(compared) < 2:
		return nil
	case len(unequal) > 0:
		return store.MarkUnequal(s, unequal, r.whatDiffers(), r.Began)
	case r.Proves(compared) && r.Resumed != nil:
		return store.MarkSound(s, compared, model.FlawUnequal, r.Resumed.Began)
	case r.Proves(compared):
		return store.MarkSound(s, compared, model.FlawUnequal, r.Began)
	}
	return nil
}
