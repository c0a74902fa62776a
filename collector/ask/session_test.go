package ask

import (
	"net"
	"strings"
	"testing"
)

// resultSet encodes a result of short text values.
func resultSet(columns []string, rows ...[]string) []byte {
	const eof = "\xfe\x00\x00\x02\x00"
	texts := func(values ...string) string {
		var b strings.Builder
		for _, v := range values {
			b.WriteString(string(rune(len(v))) + v)
		}
		return b.String()
	}
	var out []byte
	var seq byte
	add := func(body string) {
		seq++
		out = append(out, packet(seq, body)...)
	}
	add(string(rune(len(columns))))
	for _, name := range columns {
		add(texts("def", "", "", "", name, name) + "\x0c\x21\x00\xff\x00\x00\x00\xfd\x00\x00\x00\x00\x00")
	}
	add(eof)
	for _, row := range rows {
		add(texts(row...))
	}
	add(eof)
	return out
}

func TestAServerWithoutAConnectionIDIsRejected(t *testing.T) {
	address := hostile(t, func(c net.Conn, sql string) {
		answer := packet(1, okay)
		for _, form := range []Form{identity.Forms[0], self.Forms[0], access.Forms[0]} {
			if sql == form.SQL {
				answer = resultSet(form.Columns)
			}
		}
		_, _ = c.Write(answer)
	})
	s, err := Open(t.Context(), accountAt(address))
	if !Broken(err) {
		s.Close()
		t.Errorf("got %v", err)
	}
}
