package timeline

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"
)

func textSource(name, text string) Source {
	open := func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }
	return Source{Name: name, Zone: time.UTC, Open: open}
}

func TestTheLastMinuteOfAPeriodIsCounted(t *testing.T) {
	var text strings.Builder
	text.WriteString("2026-03-12  9:58:00 0 [Note] /usr/sbin/mariadbd: ready for connections.\n")
	for second := 5; second <= 55; second++ {
		fmt.Fprintf(&text, "2026-03-12 10:00:%02d 7 [Warning] Access denied for user 'shop'@'192.0.2.7'\n", second)
	}
	until := BoundAt(time.Date(2026, 3, 12, 10, 0, 50, 0, time.UTC))
	got := read(t, Options{Until: until}, textSource("db1.err", text.String())).on(TopicWarnings)
	if len(got) != 1 || got[0].Count != 46 {
		t.Errorf("%+v", got)
	}
}

// BenchmarkRotatedFiles has a restart on each day, and a file for each day and node.
func BenchmarkRotatedFiles(b *testing.B) {
	for _, days := range []int{30, 300} {
		var sources []Source
		for i := range 3 * days {
			stamp := time.Date(2026, 1, 1+i/3, 10, 0, 0, 0, time.UTC).Format(time.DateTime) + " 0 "
			text := stamp + "[Note] Starting MariaDB 10.11 as process 7\n" +
				stamp + "[Note] /usr/sbin/mariadbd: ready for connections.\n" +
				strings.Repeat(stamp+"[Warning] Access denied for user 'shop'@'192.0.2.7'\n", 20)
			sources = append(sources, textSource(fmt.Sprintf("db%d/error.log.%d", i%3, days-i/3), text))
		}
		b.Run(strconv.Itoa(len(sources)), func(b *testing.B) {
			for b.Loop() {
				if _, err := Read(b.Context(), sources, Options{}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
