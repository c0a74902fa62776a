package transport

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model/access"
)

func TestOnlyAMonitorReusesAnAnswerAndNotForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs := 0
		w := Transport{Prefix: []string{"ssh", "{host}", "sudo", "-n"}}
		w.Through = func(context.Context, string, []string, io.Writer, io.Writer) (int, error) { runs++; return 0, nil }
		want := func(ctx context.Context, host string, total int) {
			t.Helper()
			if _, err := w.Run(ctx, host, Reading("my_print_defaults", "--mysqld")); err != nil || runs != total {
				t.Errorf("%d runs: %v", runs, err)
			}
		}
		monitor := access.SharingAnswers(t.Context())
		want(monitor, "db1", 1)
		want(monitor, "db1", 1)
		want(monitor, "db2", 2)
		want(t.Context(), "db1", 3)
		time.Sleep(sameAnswerFor)
		want(monitor, "db1", 4)
	})
}
