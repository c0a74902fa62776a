package host

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// systemdHost has no server, and a unit with these properties. It is reached with sudo, which allows only the released form of
// systemctl show, and no reset-failed. It notes what was run through sudo.
func systemdHost(t *testing.T, state, journal string) (way Transport, asRoot func() string) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"state": "Id=mariadb.service\n" + state, "journal": journal, "root": ""} {
		if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	way = fakeHost(t, `case "$*" in sudo*) echo "$*" >>`+dir+`/root;; esac
case "$*" in
sudo*SubState*|*reset-failed*) echo "sudo: a password is required" >&2; exit 1;;
systemctl*) if grep -q NoBus `+dir+`/state; then exit 1; fi; cat `+dir+`/state;;
*ActiveState*) grep -E '^(Id|LoadState|ActiveState)=' `+dir+`/state;;
*"ps -A"*) echo "1 Ss init";;
*"-n 1000"*) cat `+dir+`/journal;;
*date*) echo +0000;;
esac`)
	way.Prefix = append(way.Prefix, "sudo", "-n")
	return way, func() string {
		text, _ := os.ReadFile(dir + "/root")
		return string(text)
	}
}

func unitIs(active, sub, result string) string {
	return "LoadState=loaded\nActiveState=" + active + "\nSubState=" + sub + "\nResult=" + result + "\n"
}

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
	failed, three := unitIs("failed", "failed", "exit-code"), "code=exited ; status=3"
	for name, c := range map[string]struct {
		unit, journal string
		state         model.OutageState
		cause, quote  string
	}{
		"stopped":       {unitIs("inactive", "dead", "signal"), limit, model.OutageEnded, "", ""},
		"between two":   {unitIs("activating", "auto-restart", "signal"), "", model.OutageStarting, "auto-restart", ""},
		"before":        {unitIs("activating", "start-pre", "success"), "", model.OutageStarting, "activating", ""},
		"the limit":     {unitIs("failed", "failed", "start-limit-hit"), "", model.OutageFailed, "start-limit", ""},
		"after crashes": {unitIs("failed", "failed", "signal"), limit, model.OutageFailed, "start-limit", ""},
		"an old limit":  {unitIs("failed", "failed", "signal"), limit + "Starting mariadb.service...\n", model.OutageEnded, "", ""},
		"too long": {
			unitIs("failed", "failed", "timeout") + execLine("ExecStartPre", "no", "code=killed ; status=15/TERM"), "",
			model.OutageFailed, "start-timeout", "",
		},
		"masked": {"LoadState=masked\nActiveState=inactive\n", "", model.OutageEnded, "masked", ""},
		"a guard": {
			failed + execLine("ExecStartPre", "no", three), refusal,
			model.OutageFailed, "start-pre", "/bin/guard --now ended with exit code 3: no volume",
		},
		"a verdict first": {
			failed + execLine("ExecStartPre", "no", three), strings.Replace(refusal, "no volume", "NO\nbecause\nrow 1\nrow 2\nrow 3", 1),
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
		way, _ := systemdHost(t, c.unit, c.journal)
		_, h, _ := ReadEvidence(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB, DataDir: "/data"}, true)
		o := h.Outage("db1", nil, time.Time{}, time.Now())
		if o.State != c.state || o.Cause != c.cause || !strings.HasSuffix(o.Line, c.quote) {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

func detected(t *testing.T, way Transport) *Service {
	t.Helper()
	s, err := Detect(t.Context(), way, "db1", model.FlavourMariaDB, nil)
	if err != nil || s.Init != Systemd {
		t.Fatalf("%+v, %v", s, err)
	}
	return s
}

func TestAFailedUnitIsResetBeforeItsStartIfSudoAllowsIt(t *testing.T) {
	way, asRoot := systemdHost(t, unitIs("failed", "failed", "signal"), "")
	_, err := detected(t, way).Do(t.Context(), way, "db1", Start, Facts{}, nil)
	want := []string{"sudo -n systemctl reset-failed mariadb", "sudo -n systemctl start mariadb", ""}
	if err != nil || !slices.Equal(strings.Split(asRoot(), "\n"), want) {
		t.Errorf("%q, %v", asRoot(), err)
	}
}

func TestWithoutABusRootIsAskedForTheUnit(t *testing.T) {
	way, _ := systemdHost(t, unitIs("deactivating", "stop", "success")+"NoBus=\n", "")
	if s := detected(t, way); s.Unit != "mariadb" || !s.Stopping {
		t.Errorf("%+v", s)
	}
}

func TestAMaskedUnitCanOnlyBeStopped(t *testing.T) {
	way, _ := systemdHost(t, "LoadState=masked\nActiveState=active\n", "")
	s := detected(t, way)
	for op, possible := range map[Operation]bool{Start: false, Restart: false, Bootstrap: false, Stop: true} {
		if _, err := s.Steps(op); (err == nil) != possible {
			t.Errorf("%s: %v", op, err)
		}
	}
}

func TestAServerThatSystemdIsAboutToStartIsNotStopped(t *testing.T) {
	for sub, starting := range map[string]bool{"auto-restart": true, "start-pre": true, "start": true, "start-post": false} {
		way, _ := systemdHost(t, unitIs("activating", sub, "success"), "")
		var state State
		detected(t, way).Complete(&state)
		if server := state.Server.Value; server.Running != starting || server.Starting != starting {
			t.Errorf("%s: %+v", sub, server)
		}
	}
}
