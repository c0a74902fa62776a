package alter

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

// Demand is what the collector has to read: statements for a Timing, transactions, and wsrep_desync without delay.
const Demand = model.SubjectDigests | model.SubjectProcesses | model.SubjectTransactions | model.SubjectLiveVariables

// MeasureFor is how long statements are watched before and after a change.
const MeasureFor = 6 * time.Second

// leastSampledLoad keeps a fast statement that was caught once from looking slow before a change, and cured after it.
const leastSampledLoad = 0.5

// fewSamples is the number of samples below which a load is not worth showing.
const fewSamples = 3

// Timing is what a statement costs while the application runs it. galeratop never runs it itself.
type Timing struct {
	Statement string     `json:"statement"` // in normal form
	Mean      model.Real `json:"mean_s"`
	Sampled   bool       `json:"sampled"` // Mean is an upper bound
	Load      float64    `json:"load"`    // threads that are busy with it
	Rows      model.Num  `json:"rows"`    // that a call reads

	// Example is a call, with its literals, and the ID of its node. It is not stored.
	Example model.Process `json:"-"`
	Node    string        `json:"-"`
}

// Measure returns the timing of a statement, or if that is "", of the busiest one on a table. It is nil if none was seen.
func Measure(top *topsql.Top, table ddl.Name, statement string) *Timing {
	for _, r := range top.Rows(false) {
		names := func(t sqltext.Table) bool {
			here := strings.EqualFold(t.Schema, table.Schema) || (t.Schema == "" && slices.Contains(r.Schemas, table.Schema))
			return here && strings.EqualFold(t.Name, table.Table)
		}
		chance := r.All.AtMost && r.All.Load < leastSampledLoad
		busiest := statement == "" && !chance && slices.ContainsFunc(sqltext.Tables(r.Text), names)
		if r.Kind == topsql.Statement && (busiest || r.Text == statement || r.Text == top.Form(statement)) {
			t := &Timing{Statement: r.Text, Mean: r.All.Mean, Sampled: r.All.AtMost, Load: r.All.Load, Node: r.ExampleOf}
			t.Example = model.Process{Query: r.Example, DB: r.ExampleDB, Cut: !r.Whole}
			if r.All.Examined.Known && r.All.Rate.V > 0 && !r.All.AtLeast {
				t.Rows = model.N(int64(r.All.Examined.V / r.All.Rate.V))
			}
			return t
		}
	}
	return nil
}

// usage takes the timing to cover MeasureFor, with a sample each second. A longer one has only more evidence.
func (t *Timing) usage() topsql.Usage {
	u := topsql.Usage{Length: MeasureFor.Seconds(), Time: t.Load * MeasureFor.Seconds(), Sampled: t.Sampled}
	switch {
	case t.Sampled:
		u.Calls = u.Time / max(t.Mean.V, 1)
	case t.Mean.V > 0:
		u.Calls = u.Time / t.Mean.V
	}
	return u
}

func (t *Timing) String() string {
	if t == nil {
		return "not seen in " + humanize.Span(MeasureFor) + ": too fast to be seen, or no longer run"
	}
	var parts []string
	if t.Rows.Known {
		parts = append(parts, "about "+humanize.Count(int(t.Rows.V), "row")+" read")
	}
	switch {
	case t.Load == 0 && !t.Mean.Known:
		return strings.Join(append(parts, "too fast to be seen, or no longer run"), ", ")
	case t.Sampled && t.Load*MeasureFor.Seconds() < fewSamples:
		return strings.Join(append(parts, "too few samples to time it"), ", ")
	case !t.Mean.Known:
		parts = append(parts, "no call has ended")
	case t.Sampled:
		parts = append(parts, "sampled")
	default:
		parts = append(parts, humanize.Millis(t.Mean.V)+" a call")
	}
	return strings.Join(append(parts, fmt.Sprintf("%.1f threads busy with it", t.Load)), ", ")
}
