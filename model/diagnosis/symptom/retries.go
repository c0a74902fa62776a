package symptom

import (
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// A job that fails at each attempt is too seldom for a trend, and no status variable counts its error. If it is
// large, it shows as rollbacks beside more changed rows than all write-sets can hold.

const (
	leastLostRows = 500 // in each attempt
	leastAttempts = 2
	retriedWithin = 3 * time.Second // how long a verdict waits for an attempt
	sizeLimit     = "wsrep_max_ws_size"
	lowSizeLimit  = 16 << 20 // bytes; a transaction that can commit is then too brief to pass for a lost one
)

// What a write-set takes at least, and what a row in it takes at least and seldom more than, in bytes.
const emptyWriteSet, smallRow, largeRow = 200, 16, 1024

// lostRows returns at least how many changed rows were not replicated. It is 0 if that may be on purpose.
func lostRows(s *model.Sample, c *model.Counts) int64 {
	onPurpose := c.Of[model.CountAskedRollbacks] + c.Of[model.CountTemporaries] + c.Of[model.CountKeyWrites]
	if onPurpose > 0 || !s.Status.InPrimary() {
		return 0
	}
	return c.Of[model.CountRows] - max(c.WriteSetBytes-emptyWriteSet*c.Of[model.CountOrdered], 0)/smallRow
}

// losesWork reports whether the server seems to have rolled back large transactions in a span.
func losesWork(s *model.Sample, c *model.Counts) bool {
	failed := unaskedRollbacks(c)
	return mariaDB(s) && failed > 0 && lostRows(s, c) >= leastLostRows*failed
}

// Attempt sums the spans since the last rollback: a large transaction changes its rows some time before it fails.
type Attempt struct{ spans model.Counts }

// Fails takes the next span, and reports whether a large transaction seems to have been rolled back in it.
func (a *Attempt) Fails(s *model.Sample, next *model.Counts) bool {
	a.spans.Add(next)
	if next.Of[model.CountRollbacks] == 0 {
		return false
	}
	failed := losesWork(s, &a.spans)
	a.spans = model.Counts{}
	return failed
}

// lowLimit returns wsrep_max_ws_size if ordinary jobs can reach it, and otherwise 0.
func lowLimit(n *model.Node) int64 {
	if limit := model.ParseNum(n.Setting(sizeLimit)).V; limit <= lowSizeLimit {
		return limit
	}
	return 0
}

// mayRetry reports whether the counters since a server's start give a reason to wait for an attempt.
func mayRetry(n *model.Node) bool {
	s := n.Sample
	ever := &model.Counts{Of: s.Counts.Ever, WriteSetBytes: s.Status.ReplicatedBytes.V + s.Status.ReceivedBytes.V}
	ever.Of[model.CountOrdered] = 0 // a seqno is older than the server
	return unaskedRollbacks(ever) >= leastAttempts && (lowLimit(n) > 0 || losesWork(s, ever))
}

// findRetries reports the first node on which large transactions fail again and again.
func findRetries(v *rule.View) []model.Finding {
	for _, n := range v.Nodes {
		if !n.Up() || n.Sample.Counts == nil {
			continue
		}
		if v.At.Sub(n.Sample.Server.Connected) < retriedWithin && mayRetry(n) {
			v.Suspect(model.LevelNotice)
		}
		var attempt Attempt
		var failed int64
		var last time.Time
		for _, c := range v.Past.Node(n.ID).Counted.Counts {
			if attempt.Fails(n.Sample, c) {
				failed, last = failed+1, c.At
			}
		}
		all := total(v, n)
		switch {
		case failed == 0 || !losesWork(n.Sample, all): // the rows may have been replicated later
		case failed >= leastAttempts || v.Active("statements-fail"):
			return []model.Finding{retryFinding(n, all, failed)}
		case v.At.Sub(last) < 2*retriedWithin:
			v.Suspect(model.LevelNotice)
		}
	}
	return nil
}

func retryFinding(n *model.Node, c *model.Counts, failed int64) model.Finding {
	rows := lostRows(n.Sample, c)
	f := model.Finding{
		Level: model.LevelNotice, Kind: model.KindForecast, Nodes: []string{n.ID},
		Title: "Transactions with many rows seem to fail on " + n.Name + " again and again",
		Why:   "The server rolls transactions back, and many changed rows are not replicated. A job may never get done.",
		Do: []string{
			"Read the log of the application or job: it has the text of the error.",
			"If the transactions are too large or conflict with others, split them into smaller ones.",
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "large rollbacks", humanize.Int(failed)+" in the last "+humanize.Span(c.Span)),
			rule.Reported(n, "changed and not replicated", "at least "+humanize.Count(int(rows), "row")),
		},
		Rivals: []model.Rival{
			{Cause: "a job exceeds " + sizeLimit + " or wsrep_max_ws_rows", Check: "its error names a size or a limit"},
			{Cause: "a job meets a constraint, a time limit or a conflict", Check: "its error names that"},
			{Cause: "small statements fail beside one long transaction", Check: "the query list shows that transaction"},
		},
	}
	if limit := lowLimit(n); limit > 0 && rows*largeRow >= limit*failed {
		f.Level, f.Kind = model.LevelWarning, model.KindFault
		f.Title += ", perhaps at " + sizeLimit
		f.Evidence = append(f.Evidence, rule.Reported(n, sizeLimit, n.Setting(sizeLimit)))
	}
	return f
}
