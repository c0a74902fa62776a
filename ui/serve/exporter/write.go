package exporter

import (
	"fmt"
	"hash/crc32"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/pager"
)

// ContentType is the media type of what Write writes.
const ContentType = "text/plain; version=0.0.4; charset=utf-8"

// Write writes the metrics of s, which is nil before the first snapshot. Of one that is too old at now, it only says so.
func Write(w io.Writer, s *model.Snapshot, firing []pager.Problem, now time.Time) error {
	v := viewOf(s, now)
	v.firing = firing
	p := page{cluster: v.Cluster, written: map[string]bool{}}
	for _, f := range families() {
		if v.current || f.always {
			p.family, p.begun = f, false
			f.collect(v, p.add)
		}
	}
	_, err := w.Write(p.text)
	return err
}

// A family is a metric with all its series.
type family struct {
	name   string   // without the prefix; a counter's ends in _total
	labels []string // after cluster
	help   string
	always bool // it is written without a current snapshot too
	// collect calls add for each series.
	collect func(v *view, add adder)
}

// adder takes a value, and its labels' values in the family's order. It leaves out a value that is unknown.
type adder func(value model.Real, labels ...string)

func (f family) fullName() string { return "galeratop_" + f.name }

func (f family) kind() string {
	if strings.HasSuffix(f.name, "_total") {
		return "counter"
	}
	return "gauge"
}

// page is an answer while it is written.
type page struct {
	text    []byte
	cluster string
	family  family
	begun   bool            // the family has its heading
	written map[string]bool // series: Prometheus takes only one value for each
}

func (p *page) add(value model.Real, labels ...string) {
	if !value.Known {
		return
	}
	pairs := appendLabel(nil, "cluster", p.cluster)
	for i, name := range p.family.labels {
		pairs = appendLabel(pairs, name, labels[i])
	}
	name := p.family.fullName()
	series := name
	if len(pairs) > 0 {
		series += "{" + strings.Join(pairs, ",") + "}"
	}
	if p.written[series] {
		return
	}
	if !p.begun {
		p.text = fmt.Appendf(p.text, "# HELP %s %s\n# TYPE %s %s\n", name, p.family.help, name, p.family.kind())
	}
	p.begun, p.written[series] = true, true
	p.text = fmt.Appendf(p.text, "%s %s\n", series, strconv.FormatFloat(value.V, 'f', -1, 64))
}

// labelLimit is the most bytes of a name that a label takes.
const labelLimit = 128

// appendLabel leaves out an empty label, which is the same to Prometheus.
func appendLabel(pairs []string, name, value string) []string {
	if value == "" {
		return pairs
	}
	text := model.Printable(value, labelLimit)
	if text != value { // names that differ only in what was cut must stay different
		text += fmt.Sprintf("~%08x", crc32.ChecksumIEEE([]byte(value)))
	}
	text = strings.ReplaceAll(strings.ReplaceAll(text, `\`, `\\`), `"`, `\"`)
	return append(pairs, name+`="`+text+`"`)
}

func count(n int) model.Real { return model.R(float64(n)) }

func number(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }

func truth(is bool) model.Real {
	if is {
		return model.R(1)
	}
	return model.R(0)
}

func timestamp(t time.Time) model.Real {
	return model.Real{V: float64(t.UnixMilli()) / 1000, Known: !t.IsZero()}
}

// oneOf adds a series for each state, the last label: 1 for the present one, and 0 for the others.
func oneOf[S ~string](add adder, present S, states []S, labels ...string) {
	for _, state := range states {
		add(truth(state == present), append(labels, string(state))...)
	}
}
