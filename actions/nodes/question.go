package nodes

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// question defines the input that an action needs: a number, or one of several choices.
type question struct {
	choices          func(*Case) []string
	about            string // what is chosen: "new source"
	current          func(*Case) string
	setting          setting
	minimum, maximum float64
	integer          bool
}

// Question is the prompt for the input that an action needs.
type Question struct {
	Text    string // "gcs.fc_limit on db1: a number from 1 to 1000000, now 16"
	Current string // the current value; "" if unknown
	About   string // what is chosen: "new source"; "" for a number
	Choices []Choice
}

// Choice is one answer to a question.
type Choice struct {
	Value   string
	Refused string // why it is refused now; "" when it is not
}

// rangeText describes the valid numbers.
func (q *question) rangeText() string {
	kind := "a number"
	if q.integer {
		kind = "a whole number"
	}
	return fmt.Sprintf("%s from %s to %s", kind, formatNumber(q.minimum), formatNumber(q.maximum))
}

func formatNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// choose returns the choice that matches text, ignoring case.
func (q *question) choose(c *Case, text string) (string, error) {
	all := q.choices(c)
	for _, value := range all {
		if strings.EqualFold(value, strings.TrimSpace(text)) {
			return value, nil
		}
	}
	return "", fmt.Errorf("%q is no %s: choose %s", model.Printable(text, 40), q.about, strings.Join(all, ", "))
}

// parse validates a number and returns it in the form sent to the server.
func (q *question) parse(n *model.Node, text string) (string, error) {
	name := q.setting.name(n)
	v, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || v != v || v < q.minimum || v > q.maximum || q.integer && v != float64(int64(v)) {
		return "", fmt.Errorf("%q is not valid for %s: enter %s", model.Printable(text, 40), name, q.rangeText())
	}
	return formatNumber(v), nil
}

// QuestionOf returns the prompt of an action; nil if it takes no input.
func QuestionOf(s *model.Snapshot, session actions.Session, node, id string) *Question {
	row, n := rowOf(id), s.Node(node)
	if row == nil || row.ask == nil || n == nil {
		return nil
	}
	if row.ask.choices != nil {
		c := &Case{Snapshot: s, node: n}
		q := &Question{Text: row.ask.about + " of " + n.Name, About: row.ask.about, Current: row.ask.current(c)}
		for _, value := range row.ask.choices(c) {
			q.Choices = append(q.Choices, Choice{value, Plan(s, session, node, id, value).ShortRefusal()})
		}
		return q
	}
	name := row.ask.setting.name(n)
	q := &Question{Text: fmt.Sprintf("%s on %s: %s", name, n.Name, row.ask.rangeText())}
	if now, ok := row.ask.setting.value(n); ok {
		q.Current, q.Text = now, q.Text+", now "+now
		if limit := galera.QueueLimit(n); name == queueLimit.option && limit.Known {
			q.Text += " (in effect " + formatNumber(limit.V) + ")"
		}
	}
	return q
}

// ValueOf validates and normalises the input for an action.
func ValueOf(s *model.Snapshot, node, id, text string) (string, error) {
	row, n := rowOf(id), s.Node(node)
	if row == nil || row.ask == nil {
		return "", fmt.Errorf("%s takes no value", id)
	}
	if row.ask.choices != nil {
		return row.ask.choose(&Case{Snapshot: s, node: n}, text)
	}
	return row.ask.parse(n, text)
}
