package record

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"

	"github.com/klauspost/compress/flate"

	"github.com/galeratop/galeratop/model"
)

// lists are the parts of a sample that are long and change all the time. Packed, they hold no pointers, so the garbage
// collector need not look at them. The form never leaves the process.
type lists struct {
	threads      []model.Process
	transactions []model.Transaction
}

// walk writes or reads every field. It goes column by column, which puts similar values side by side for the compressor.
func (l *lists) walk(c *codec) {
	table(c, &l.threads,
		func(p *model.Process) { integer(c, &p.ID) },
		func(p *model.Process) { c.num(&p.QueryID) },
		func(p *model.Process) { c.text(&p.User) },
		func(p *model.Process) { c.text(&p.Host) },
		func(p *model.Process) { c.text(&p.DB) },
		func(p *model.Process) { c.text(&p.Command) },
		func(p *model.Process) { integer(c, &p.Time) },
		func(p *model.Process) { c.text(&p.State) },
		func(p *model.Process) { c.text(&p.Query) },
		func(p *model.Process) { c.bool(&p.Cut) },
		func(p *model.Process) { c.real(&p.Progress) },
		func(p *model.Process) { c.num(&p.Examined) },
		func(p *model.Process) { c.num(&p.Sent) },
		func(p *model.Process) { c.num(&p.Memory) },
	)
	table(c, &l.transactions,
		func(t *model.Transaction) { integer(c, &t.Thread) },
		func(t *model.Transaction) { c.text(&t.State) },
		func(t *model.Transaction) { integer(c, &t.Age) },
		func(t *model.Transaction) { integer(c, &t.Modified) },
		func(t *model.Transaction) { integer(c, &t.Locked) },
	)
}

// packer packs one sample after the other in the same buffers.
type packer struct {
	plain  codec
	packed bytes.Buffer
}

// pack uses a stateless compressor: a regular one takes over a megabyte, even for a few rows.
func (p *packer) pack(s *model.Sample) []byte {
	l := lists{threads: s.Processes.Rows}
	if t := s.Slow.Transactions; t != nil {
		l.transactions = t.Rows
	}
	if len(l.threads)+len(l.transactions) == 0 {
		return nil
	}
	p.plain.data = p.plain.data[:0]
	p.packed.Reset()
	l.walk(&p.plain)
	if flate.StatelessDeflate(&p.packed, p.plain.data, true, nil) != nil {
		return nil
	}
	return bytes.Clone(p.packed.Bytes())
}

// unpack puts the lists back into a copy of the sample that they were taken from.
func unpack(packed []byte, into *model.Sample) {
	if packed == nil {
		return
	}
	data, err := io.ReadAll(flate.NewReader(bytes.NewReader(packed)))
	if err != nil {
		return
	}
	var l lists
	l.walk(&codec{data: data, reading: true})
	into.Processes.Rows = l.threads
	if t := into.Slow.Transactions; t != nil {
		t = new(*t)
		t.Rows, into.Slow.Transactions = l.transactions, t
	}
}

// codec writes values or reads them back. One description of a type serves both, so they cannot disagree. Writing leaves
// the values alone: others are reading them.
type codec struct {
	data    []byte
	reading bool
	above   string // the text in the row before
}

func table[Row any](c *codec, rows *[]Row, columns ...func(*Row)) {
	length := int64(len(*rows))
	integer(c, &length)
	if c.reading && length > 0 {
		*rows = make([]Row, length)
	}
	for _, column := range columns {
		c.above = ""
		for i := range *rows {
			column(&(*rows)[i])
		}
	}
}

func integer[T ~int64 | ~uint64](c *codec, v *T) {
	if !c.reading {
		c.data = binary.AppendUvarint(c.data, uint64(*v))
		return
	}
	read, size := binary.Uvarint(c.data)
	*v, c.data = T(read), c.data[size:]
}

// flag writes v and returns it, or returns what was written.
func (c *codec) flag(v bool) bool {
	var bit uint64
	if v {
		bit = 1
	}
	integer(c, &bit)
	return bit == 1
}

func (c *codec) bool(b *bool) {
	if c.flag(*b) && c.reading {
		*b = true
	}
}

func (c *codec) num(n *model.Num) {
	if !c.flag(n.Known) {
		return
	}
	integer(c, &n.V)
	if c.reading {
		n.Known = true
	}
}

func (c *codec) real(r *model.Real) {
	if !c.flag(r.Known) {
		return
	}
	bits := math.Float64bits(r.V)
	integer(c, &bits)
	if c.reading {
		*r = model.Real{V: math.Float64frombits(bits), Known: true}
	}
}

func (c *codec) text(s *string) {
	if !c.flag(*s == c.above) {
		length := int64(len(*s))
		integer(c, &length)
		if c.reading {
			c.above, c.data = string(c.data[:length]), c.data[length:]
		} else {
			c.above, c.data = *s, append(c.data, *s...)
		}
	}
	if c.reading {
		*s = c.above
	}
}
