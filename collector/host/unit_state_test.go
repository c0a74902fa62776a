package host

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

func execLine(key, ignored, end string) string {
	return key + "={ path=/bin/guard ; argv[]=/bin/guard --now ; ignore_errors=" + ignored +
		" ; start_time=[n/a] ; stop_time=[n/a] ; pid=5 ; " + end + " }\n"
}

func TestTheStateOfAUnitExplainsAnOutage(t *testing.T) {
	const (
		refusal = "old words\nStarting mariadb.service - MariaDB...\nno volume\n" +
			"mariadb.service: Control process exited, code=exited, status=3\n"
		limit = "mariadb.service: Start request repeated too quickly.\n"
	)
	failed, three := hosttest.UnitIs("failed", "failed", "exit-code"), "code=exited ; status=3"
	for name, c := range map[string]struct {
		unit, journal string
		state         model.OutageState
		cause, quote  string
	}{
		"stopped": {hosttest.UnitIs("inactive", "dead", "signal"), limit, model.OutageEnded, "", ""},
		"between two": {
			hosttest.UnitIs("activating", "auto-restart", "signal"), "", model.OutageStarting, "auto-restart", "",
		},
		"before":        {hosttest.UnitIs("activating", "start-pre", "success"), "", model.OutageStarting, "activating", ""},
		"the limit":     {hosttest.UnitIs("failed", "failed", "start-limit-hit"), "", model.OutageFailed, "start-limit", ""},
		"after crashes": {hosttest.UnitIs("failed", "failed", "signal"), limit, model.OutageFailed, "start-limit", ""},
		"an old limit": {
			hosttest.UnitIs("failed", "failed", "signal"), limit + "Starting mariadb.service...\n", model.OutageEnded, "", "",
		},
		"too long": {
			hosttest.UnitIs("failed", "failed", "timeout") + execLine("ExecStartPre", "no", "code=killed ; status=15/TERM"), "",
			model.OutageFailed, "start-timeout", "",
		},
		"masked": {"LoadState=masked\nActiveState=inactive\n", "", model.OutageEnded, "masked", ""},
		"a guard": {
			failed + execLine("ExecStartPre", "no", three), refusal,
			model.OutageFailed, "start-pre", "/bin/guard --now ended with exit code 3: no volume",
		},
		"a verdict first": {
			failed + execLine("ExecStartPre", "no", three),
			strings.Replace(refusal, "no volume", "NO\nbecause\nrow 1\nrow 2\nrow 3", 1),
			model.OutageFailed, "start-pre", ": NO because ... row 3",
		},
		"after a reload": {
			failed + execLine("ExecStartPre", "no", "code=(null) ; status=0/0"), refusal,
			model.OutageFailed, "start-pre", "no volume",
		},
		"after the start": {
			failed + execLine("ExecStartPre", "yes", three) + execLine("ExecStartPost", "no", three), refusal,
			model.OutageFailed, "start-post", "no volume",
		},
	} {
		prefix, _ := hosttest.SystemdPrefix(t, c.unit, c.journal)
		way := transport.Transport{Prefix: prefix}
		_, h, _ := ReadEvidence(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB, DataDir: "/data"}, true)
		o := h.Outage("db1", nil, time.Time{}, time.Now())
		if o.State != c.state || o.Cause != c.cause || !strings.HasSuffix(o.Line, c.quote) {
			t.Errorf("%s: %+v", name, o)
		}
	}
}
