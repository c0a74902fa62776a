package slowlog

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
)

// QueryTime reads that column of mysql.slow_log, such as 00:01:02.5. It is 0 if it is malformed.
func QueryTime(text string) time.Duration {
	took, _ := time.ParseDuration(strings.Replace(strings.Replace(text, ":", "h", 1), ":", "m", 1) + "s")
	return max(took, 0)
}

const quoted = `"((?:[^"\\]|\\.)*)"`

var (
	csvRow = lazy.Regexp(`^"([\d :.-]{19,26})",` + quoted + `,"([\d:.]+)","[\d:.]+",(\d+),(\d+),` + quoted +
		`,-?\d+,-?\d+,\d+,` + quoted + `(?:,\d+(?:,(\d+))?)?$`)
	csvEscapes = strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\"`, `"`, `\\`, `\`)
)

// readRow reads a line of slow_log.CSV, the file of mysql.slow_log.
func (p *parser) readRow(line []byte) {
	row := csvRow().FindStringSubmatch(string(line))
	if row == nil {
		return
	}
	p.entry = Entry{
		Took: QueryTime(row[3]), Sent: number(row[4]), Examined: number(row[5]), Changed: number(row[8]),
		Schema: row[6], Container: p.entry.Container,
	}
	p.text = append(p.text[:0], csvEscapes.Replace(row[7])...)
	p.entry.Start, _ = time.ParseInLocation(time.DateTime, row[1], p.zone) // zero is unknown
	p.timed, p.known, p.stamped = true, true, true
	p.flush()
}
