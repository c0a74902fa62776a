package changes

import (
	"iter"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

const deployAt = 30 // seconds

func at(second int) time.Time { return modeltest.HealthyStart.Add(time.Duration(second) * time.Second) }

// across compares a minute in which deployed changes the first node from deployAt on.
func across(deployed func(second int, n *model.Node), recent ...*model.Snapshot) *Report {
	past := func(after, until time.Time) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			for second := range 2*deployAt + 1 {
				s := &model.Snapshot{At: at(second), Interval: time.Second, Nodes: modeltest.Healthy(second)}
				for _, n := range s.Nodes {
					n.Sample.Slow.Usage = &model.Usage{RowsRead: model.R(300)}
				}
				if second > deployAt {
					deployed(second, s.Nodes[0])
				}
				if s.At.After(after) && !s.At.After(until) && !yield(s) {
					return
				}
			}
		}
	}
	return Across(past, at(0), at(deployAt), at(2*deployAt), recent)
}

func runSeldom(second int, n *model.Node) {
	if second%6 == 5 {
		modeltest.AddThreads(n, model.Process{ID: 7, User: "shop", Command: "Query", Query: "SELECT 1 FROM wishlist"})
	}
}

func TestFewSamplesAloneAreNoChange(t *testing.T) {
	if r := across(runSeldom); len(r.Rows) > 0 {
		t.Errorf("got %+v, want no change", r.Rows)
	}
}

func TestMoreRowsReadMakeTheLikeliestStatementASuspect(t *testing.T) {
	r := across(func(second int, n *model.Node) {
		runSeldom(second, n)
		n.Sample.Slow.Usage.RowsRead = model.R(400_000)
	})
	if len(r.Rows) != 2 || r.Rows[0].Name != "select ? from wishlist" || r.Rows[1].Metric != metrics.RowsRead {
		t.Fatalf("got %+v, want the statement, and then the rows read", r.Rows)
	}
	if got := r.Rows[1].Nodes; len(got) != 1 {
		t.Errorf("got the nodes %v, want only the one that reads more", got)
	}
	if r.Rows[0].Change.Certain() {
		t.Errorf("five samples are called %q, want no certainty", r.Rows[0].Change)
	}
}

func TestABriefSchemaChangeIsKnownByItsKind(t *testing.T) {
	r := across(func(second int, n *model.Node) {
		if second == deployAt+5 {
			n.Sample.Counts = &model.Counts{At: n.Sample.At, Span: time.Second, TableChanges: 1, TableChange: "DROP INDEX"}
		}
	})
	if len(r.Rows) != 1 || r.Rows[0].Kind != Schema || r.Rows[0].Verb != "DROP INDEX" {
		t.Errorf("got %+v, want one DROP INDEX", r.Rows)
	}
}

func TestALumpOfWorkIsNoChangeOfARate(t *testing.T) {
	r := across(func(second int, n *model.Node) {
		if second > deployAt+20 {
			n.Sample.Slow.Usage.RowsRead = model.R(60_000)
		}
	})
	if len(r.Rows) > 0 {
		t.Errorf("got %+v, want no change for one scan", r.Rows)
	}
}

func TestRecentSamplesOutweighAFewOldOnes(t *testing.T) {
	var recent []*model.Snapshot
	for second := 53; second <= 60; second++ {
		s := &model.Snapshot{At: at(second), Interval: time.Second, Nodes: modeltest.Healthy(second)}
		call := model.Process{ID: uint64(len(recent)), User: "shop", Command: "Query", Query: "SELECT 1 FROM carts"}
		modeltest.AddThreads(s.Nodes[0], call)
		recent = append(recent, s)
	}
	r := across(func(second int, n *model.Node) {
		runSeldom(second, n)
		n.Sample.Slow.Usage.RowsRead = model.R(400_000)
	}, recent...)
	if len(r.Rows) == 0 || !r.Rows[0].Suspect || r.Rows[0].Name != "select ? from carts" {
		t.Errorf("got %+v, want the statement that runs now as the suspect", r.Rows)
	}
}
