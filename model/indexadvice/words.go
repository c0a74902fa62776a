package indexadvice

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Topic is what a line is about, and its label.
type Topic string

// The topics, in their order.
const (
	TopicNote  Topic = "note" // what was assumed
	TopicPlan  Topic = "plan"
	TopicCure  Topic = "cure" // a statement
	TopicWhy   Topic = "why"
	TopicCost  Topic = "cost"
	TopicIndex Topic = "index" // why none is advised
	TopicHint  Topic = "hint"  // what makes the server use the index
	TopicNodes Topic = "nodes"
	TopicTable Topic = "table"
)

// Line is a paragraph of the advice: printable, and without literals.
type Line struct {
	Topic Topic  `json:"topic"`
	Text  string `json:"text"`
}

// mostStepsTold keeps the cure of a large join on a small screen.
const mostStepsTold = 3

// Lines returns the advice in words.
func (a *Advice) Lines() (all []Line) {
	add := func(topic Topic, text string) { all = append(all, Line{topic, model.Printable(text, 0)}) }
	if len(a.Withheld) > 0 {
		add(TopicNote, "Planned with a stand-in for "+humanize.And(a.Withheld)+", since planning may run that. The real plan can differ:"+
			" no index serves a comparison with a function that is not DETERMINISTIC. To send all, use galeratop explain --run-functions.")
	}
	if a.Typical {
		add(TopicNote, "Planned with typical values from the tables; a range keeps a hundredth of the rows, and LIMIT is 10."+
			" Other values may need another plan: name them with galeratop explain --value.")
	}
	if a.OfSelect {
		add(TopicNote, a.selectText())
	}
	if a.Read > 0 {
		add(TopicPlan, a.planText())
	}
	for i := range a.Cures {
		c := &a.Cures[i]
		add(TopicCure, c.Change.SQL())
		with := humanize.Agree(len(a.Cures), "this index", "these indexes together")
		if a.Forced != nil {
			with += " and the hint below"
		}
		add(TopicWhy, fmt.Sprintf("%s With %s it reads about %s.", c.orderText(), with, rows(a.ReadAfter)))
		add(TopicCost, c.costText(a.Node))
	}
	if a.Guessed {
		add(TopicNote, "Some conditions could not be tried on the sample. The index helps less if they keep under a tenth of the rows.")
	}
	for _, r := range a.Reasons {
		add(TopicIndex, fill(reasonTexts[r.Code], r))
	}
	if a.Forced != nil {
		add(TopicHint, a.HintText())
	}
	for _, c := range a.Nodes {
		add(TopicNodes, fill(outcomeTexts[c.Outcome], Reason{Nodes: c.Nodes, Index: c.Index}))
	}
	for _, t := range a.Tables {
		add(TopicTable, t.text())
	}
	return all
}

// rows rounds an estimate to three digits.
func rows(n int64) string {
	unit := math.Pow10(max(len(humanize.Int(n))-3, 0))
	return humanize.Count(int(math.Round(float64(n)/unit)*unit), "row")
}

func (a *Advice) selectText() string {
	text := "This is the plan of a SELECT with the same conditions. The server can run the write in another way."
	if a.Grant != "" {
		text += " To plan the write itself, the account needs " + a.Grant + "."
	}
	return text
}

// HintText says how to make the server use the index, for an advice that has Forced.
func (a *Advice) HintText() string {
	return "The server chooses the index of a write by WHERE alone, and can ignore this one. Have the application send: " +
		sqltext.MaskLiterals(a.Rewritten(a.Statement))
}

func (a *Advice) planText() string {
	if len(a.Steps) == 0 {
		return "Reads about " + rows(a.Read) + ", by the server's counters."
	}
	var sentences []string
	for _, s := range a.Steps[:min(len(a.Steps), mostStepsTold)] {
		text := fmt.Sprintf("Reads about %s of %s", rows(s.Read), s.Table)
		switch {
		case s.Whole && s.Times > 1:
			text = fmt.Sprintf("Reads all %s of %s about %s", rows(s.Read/s.Times), s.Table,
				humanize.Count(int(s.Times), "time"))
		case s.Whole:
			text = fmt.Sprintf("Reads all %s of %s", rows(s.Read), s.Table)
		case s.Index != "":
			text += " through the index " + s.Index
		}
		if s.Kept > 0 && s.Kept*2 < s.Read {
			text += " to find about " + rows(s.Kept)
		}
		sentences = append(sentences, text+".")
	}
	if a.Sorts {
		sentences = append(sentences, "Sorts the result.")
	}
	return strings.Join(sentences, " ")
}

var roleTexts = map[Role]string{
	Equal: "is compared with one value",
	Join:  "joins the tables",
	Sort:  "gives the order, so that reading can stop early",
	Group: "lets the server skip to the ends of each group",
	Range: "is searched for a range or a list",
	Cover: "is read from the index alone",
}

func (c *Cure) orderText() string {
	parts := make([]string, len(c.Roles))
	for i, role := range c.Roles {
		parts[i] = c.Change.Index.Parts[i].Column + " " + roleTexts[role]
	}
	text := strings.Join(parts, "; ") + "."
	if len(parts) > 1 && (c.Roles[0] == Equal || c.Roles[0] == Join) {
		text += " Equalities come first, the most selective in front."
	}
	return text
}

func (c *Cure) costText(node string) string {
	text := "About " + humanize.Bytes(c.Bytes) + " on each node. "
	if c.Writes.Known {
		text += fmt.Sprintf("%s writes %s a second to the table.", node, rows(int64(math.Round(c.Writes.V))))
	} else {
		text += "The table's write rate is unknown."
	}
	if len(c.Redundant) > 0 {
		text += " The new index makes " + humanize.And(c.Redundant) + " redundant."
	}
	return text
}

var reasonTexts = map[Code]string{
	Function:     "No plain index can help while {column} is inside a function or a calculation. Compare the column itself.",
	Conversion:   "No index can help while {column} is converted to another type for each row. Compare it with a value of its own type.",
	Wildcard:     "No plain index can help: the pattern for {column} starts with a wildcard. Search by its start, or use FULLTEXT.",
	Collation:    "No index can help: {column} is joined to a column with another character set or collation. Give both the same.",
	Alternatives: "No index can help: OR combines {column} with a column of another table. Explain each side by itself.",
	Offset:       "No index can help with a large OFFSET: the skipped rows are read too. Continue after the last key of the page before.",
	Stale:        "The statistics of {table} are off by a factor of ten or more. ANALYZE TABLE renews them, on all nodes.",
	Unused: "By a sample, the index {index} of {table} would serve, but the server does not choose it. " +
		"Try FORCE INDEX.",
	Hint:         "No advice: a hint tells the server which indexes to use. Explain the statement without it.",
	HiddenIndex:  "The index {index} of {table} would serve, but it is ignored or invisible.",
	OtherNodes:   "The index {index} of {table} would serve. It exists on {nodes}, but not on this node.",
	FewRows:      "None is needed: the statement reads few rows.",
	OnlySelect:   "No advice: that SELECT reads few rows, or could, which proves nothing about the write.",
	Contradicted: "No advice: the plan promises few rows, so the calls use another plan or other values. Try FORCE INDEX.",
	Subquery:     "No index can help while the server tests each row of {table} against the subquery. Write it as a join.",
	VectorSearch: "The VECTOR index {index} of {table} serves only ORDER BY its own kind of distance, with a LIMIT.",
	Unread:       "No advice: {error}.",
	NoAdvice:     "No advice: no index was found that would cut the rows read to a tenth.",
}

var outcomeTexts = map[Outcome]string{
	Same:            "The plan is the same on {nodes}.",
	NotCompared:     "Not compared with {nodes}. That needs them to answer, and the option explain in config.toml.",
	ExtraIndex:      "The plan differs on {nodes}: it uses the index {index}, which this node lacks.",
	MissingIndex:    "The plan differs on {nodes}, where the index {index} is missing.",
	OtherStatistics: "The plan differs on {nodes}, though no index is missing. The cause is unknown.",
}

func fill(text string, r Reason) string {
	return strings.NewReplacer(
		"{table}", r.Table, "{column}", r.Table+"."+r.Column, "{index}", r.Index, "{nodes}", humanize.And(r.Nodes), "{error}", r.Error,
	).Replace(text)
}

func (t *Table) text() string {
	indexes := make([]string, len(t.Indexes))
	for i, x := range t.Indexes {
		indexes[i] = x.Name + " (" + columnList(x.Parts) + ")"
	}
	return fmt.Sprintf("%s: %s, %s. Indexes: %s.", t.Name, rows(t.Rows), humanize.Bytes(t.Bytes), cmp.Or(strings.Join(indexes, ", "), "none"))
}

func columnList(parts []ddl.Part) string {
	names := make([]string, len(parts))
	for i, p := range parts {
		names[i] = cmp.Or(p.Column, "an expression")
	}
	return strings.Join(names, ", ")
}
