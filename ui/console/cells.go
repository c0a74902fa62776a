package console

import (
	"cmp"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// Number styles a cell by its value. A threshold of 0 is disabled.
func (e *Env) Number(text string, v model.Real, warn, crit float64) (string, draw.Style) {
	switch {
	case !v.Known:
		return text, e.St.Dim
	case crit > 0 && v.V >= crit:
		return text, e.St.Crit
	case warn > 0 && v.V >= warn:
		return text, e.St.Warn
	case v.V == 0:
		return text, e.St.Dim
	}
	return text, e.St.Text
}

// Real64 converts a Num to a Real.
func Real64(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }

// ByReal compares by a value; unknown sorts first.
func ByReal[T any](of func(*T) model.Real) func(a, b *T) int {
	return func(a, b *T) int {
		x, y := of(a), of(b)
		return cmp.Or(lists.FalseFirst(x.Known, y.Known), cmp.Compare(x.V, y.V))
	}
}

// PercentCell formats a fraction and highlights high values.
func (e *Env) PercentCell(v model.Real) (string, draw.Style) {
	return e.Number(draw.Percent(v), v, 0.05, 0.3)
}

// Plain makes a fact from text; empty text becomes "-".
func (e *Env) Plain(name, value string) draw.Fact {
	if value == "" {
		return draw.Fact{Name: name, Value: draw.Unknown, St: e.St.Dim}
	}
	return draw.Fact{Name: name, Value: value, St: e.St.Text}
}

// DurationStyle returns the style for a statement's running time.
func (e *Env) DurationStyle(d time.Duration) draw.Style {
	switch {
	case d >= veryLongQuery:
		return e.St.Crit
	case d >= longQuery:
		return e.St.Warn
	}
	return e.St.Text
}

// How long a statement runs before its time is coloured.
const (
	longQuery     = 10 * time.Second
	veryLongQuery = time.Minute
)
