package errorlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func atEleven(seconds int) time.Time { return time.Date(2026, 1, 5, 11, 0, seconds, 0, time.UTC) }

func TestThePodSaysWhoEndedAContainerAndTheLogWhatItWasDoing(t *testing.T) {
	const (
		request = "[Note] WSREP: Member 1.0 (db3) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor."
		stop    = "[Note] mariadbd: Normal shutdown"
		cutOff  = "[Note] WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 1"
	)
	sst := startLog("11:00:00", request, "[Note] WSREP: Shifting PRIMARY -> JOINER (TO: 5)")
	torn := sst + logLinesAt("11:00:50", "[ERROR] Error while getting data from donor node", "[ERROR] Aborting")
	member := startLog("11:00:00", "[Note] WSREP: Shifting JOINED -> SYNCED (TO: 5)", "[Note] mariadbd: ready for connections.")
	typo := startLog("11:00:00", "[ERROR] mariadbd: unknown variable 'x=1'", "[ERROR] Aborting")
	denied := sst + logLinesAt("11:00:02", "[ERROR] Failed to connect to MariaDB server: Access denied for user 'sst'@'localhost'")
	ended := func(end model.PodEnd, restart int) model.Pod {
		end.Started, end.At = atEleven(0), atEleven(50)
		p := model.Pod{LastEnd: &end, Waiting: "CrashLoopBackOff", Probe: model.ProbeStartup, ProbeLimit: 50 * time.Second}
		if restart > 0 {
			p.Waiting, p.Started = "", atEleven(restart)
		}
		return p
	}
	byStartup, byLiveness := model.PodEnd{KilledBy: model.ProbeStartup}, model.PodEnd{KilledBy: model.ProbeLiveness}
	oom := model.PodEnd{OOMKilled: true, ExitCode: exitKilled}
	const failed, over = model.OutageFailed, model.OutageEnded
	for name, c := range map[string]struct {
		log   string
		pod   model.Pod
		state model.OutageState
		cause string
	}{
		"killed in its SST":       {sst, ended(byStartup, 0), failed, model.CauseProbeSST},
		"errors from the signal":  {torn, ended(byStartup, 0), failed, model.CauseProbeSST},
		"the events are gone":     {sst, ended(model.PodEnd{ExitCode: exitKilled}, 0), failed, model.CauseProbeSST},
		"killed while it served":  {member, ended(model.PodEnd{ExitCode: exitKilled}, 0), over, model.CauseExited},
		"the next attempt":        {sst + startLog("11:02:50"), ended(byStartup, 170), model.OutageRetrying, model.CauseProbeSST},
		"further than before":     {sst + startLog("11:01:00"), ended(byStartup, 60), model.OutageRunning, ""},
		"more time will not help": {denied, ended(byStartup, 0), failed, "sst-password"},
		"no log":                  {"", ended(byStartup, 0), failed, model.CauseProbe},
		"non-Primary":             {member + logLinesAt("11:00:20", cutOff, stop), ended(byLiveness, 0), over, model.CauseProbeNonPrimary},
		"it left when told to":    {member + logLinesAt("11:00:20", stop, cutOff), ended(byLiveness, 0), over, model.CauseProbe},
		"out of memory":           {member, ended(oom, 0), over, model.CauseOOM},
		"it joins after that":     {member + startLog("11:02:50"), ended(oom, 170), model.OutageRunning, ""},
		"a crash loop":            {typo, ended(model.PodEnd{ExitCode: 1}, 0), failed, model.CauseOptions},
		"a loop without a log":    {"", ended(model.PodEnd{ExitCode: 1}, 0), failed, model.CauseExited},
		"deleted":                 {member, model.Pod{Gone: true}, over, model.CausePodDeleted},
		"no node":                 {"", model.Pod{Waiting: "Unschedulable"}, over, model.CauseUnschedulable},
		"no image":                {"", model.Pod{Waiting: "ImagePullBackOff"}, over, model.CausePodWaits},
	} {
		var h *Host
		if c.log != "" {
			h = &Host{}
			h.AddLog(c.log, time.UTC)
		}
		if o := h.PodOutage("db3", &c.pod, nil, time.Time{}, atEleven(180)); o.State != c.state || o.Cause != c.cause {
			t.Errorf("%s: %+v", name, o)
		}
		if c.pod.LastEnd != nil && c.cause != "" && h.Restart("db3", &c.pod, nil).Cause != c.cause {
			t.Errorf("%s, once it is over: %+v", name, h.Restart("db3", &c.pod, nil))
		}
	}
}

func TestAStartThatTheGroupRefusesDoesNotHideTheKillBeforeIt(t *testing.T) {
	const request = "[Note] WSREP: Member 1.0 (db3) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor."
	donor, refused := &Host{}, &Host{}
	donor.AddLog(logLinesAt("11:00:05", request), time.UTC)
	refused.AddLog(startLog("11:01:00", "[ERROR] WSREP: A node with the same UUID already exists", "[ERROR] Aborting"), time.UTC)
	for want, c := range map[string]struct {
		killed time.Time
		others map[string]*Host
	}{
		model.CauseProbeSST: {atEleven(50), map[string]*Host{"db1": donor}},
		model.CauseProbe:    {killed: atEleven(50)},
		model.CauseSameUUID: {others: map[string]*Host{"db1": donor}},
	} {
		end := &model.PodEnd{Started: atEleven(60), At: atEleven(62), ExitCode: 1, KilledBefore: c.killed}
		pod := &model.Pod{LastEnd: end, Started: atEleven(80), Probe: model.ProbeStartup, ProbeLimit: 50 * time.Second}
		if o := refused.PodOutage("db3", pod, c.others, time.Time{}, atEleven(100)); o.Cause != want || o.State != model.OutageRetrying {
			t.Errorf("%s: %+v", want, o)
		}
	}
}

func TestWhatWrapsAServerHidesNothingAndMayFailItself(t *testing.T) {
	const (
		bitnami  = "\x1b[38;5;6mmariadb \x1b[38;5;5m11:00:00.10 \x1b[0m\x1b[38;5;2mINFO \x1b[0m ==> ** Starting MariaDB setup **\n"
		unsafe   = "mariadb 11:00:00.32 ERROR ==> It is not safe to bootstrap form this node\n"
		official = "2026-01-05 11:00:00+00:00 [Note] [Entrypoint]: Entrypoint script for MariaDB Server 1:11.4 started.\n"
		refused  = "2026-01-05 11:00:00+00:00 [ERROR] [Entrypoint]: mariadbd failed while attempting to check config\n"
	)
	typo := startLog("11:00:01", "[ERROR] mariadbd: unknown variable 'x=1'", "[ERROR] Aborting")
	behind := func(prefix string) string {
		return prefix + strings.ReplaceAll(strings.TrimSpace(typo), "\n", "\n"+prefix)
	}
	for name, c := range map[string]struct {
		log, cause string
		runs       int
	}{
		"Bitnami refuses, twice": {bitnami + unsafe + bitnami + unsafe, model.CauseNotLast, 2},
		"a volume of root's":     {bitnami + "mkdir: cannot create directory '/bitnami/mariadb': Permission denied\n", model.CauseOwner, 1},
		"the script goes on":     {bitnami + "chown: changing ownership of 'x': Operation not permitted\n" + typo, model.CauseOptions, 1},
		"the official image":     {official + official + refused, model.CauseEntrypoint, 1},
		"it passes":              {official + official + typo, model.CauseOptions, 1},
		"Percona's waits":        {"+ touch /tmp/recovery-case\n####FULL_PXC_CLUSTER_CRASH:db3####\n", "full-crash", 1},
		"a time and a bar":       {behind("Mon, Jan 5 2026 12:00:01 pm | "), model.CauseOptions, 1},
		"a local time":           {behind("1/5/2026 12:00:01 PM "), model.CauseOptions, 1},
		"pod and container":      {behind("db-1 mariadb "), model.CauseOptions, 1},
	} {
		var h Host
		h.AddLog(c.log, time.UTC)
		if r := Explain("db3", h.LastRun(), nil); !r.is(c.cause) || len(h.runs) != c.runs {
			t.Errorf("%s: %d runs, %+v", name, len(h.runs), r)
		}
	}
}

func TestAServerThatAlsoListensWithoutTLSLogsAWrongVersionAtEachStart(t *testing.T) {
	for scheme, want := range map[string]string{"tcp": "", "ssl": causeTLSOneSide} {
		own := "(b6eebdff-9638, '" + scheme + "://0.0.0.0:4567')"
		h := &Host{Running: true}
		h.AddLog(startLog("11:00:00", "[Note] WSREP: "+own+" listening at "+scheme+"://0.0.0.0:4567",
			"[Note] WSREP: Failed to establish connection: wrong version number"), time.UTC)
		if o := h.Outage("db3", nil, time.Time{}, atEleven(5)); o.Cause != want {
			t.Errorf("%s: %+v", scheme, o)
		}
	}
}

func TestAFullDiskExplainsAContainerThatEndsWithoutAWord(t *testing.T) {
	h := &Host{Total: 1 << 30}
	pod := &model.Pod{LastEnd: &model.PodEnd{Started: atEleven(0), At: atEleven(2), ExitCode: 1}, Started: atEleven(10)}
	if o := h.PodOutage("db3", pod, nil, time.Time{}, atEleven(11)); o.Cause != model.CauseSpace {
		t.Errorf("%+v", o)
	}
}

func TestAJoinerThatWaitsForABusyDonorIsNotStuck(t *testing.T) {
	const asks = "[Note] WSREP: Member 1.0 (db%s) requested state transfer from '*any*'"
	waits, receives := &Host{Running: true}, &Host{Running: true}
	waits.AddLog(startLog("11:00:00",
		fmt.Sprintf(asks, "3")+", but it is impossible to select State Transfer donor: Resource temporarily unavailable"), time.UTC)
	receives.AddLog(startLog("11:00:00", fmt.Sprintf(asks, "2")+". Selected 0.0 (db1)(SYNCED) as donor.",
		"[Note] WSREP: Shifting PRIMARY -> JOINER (TO: 5)"), time.UTC)
	for want, others := range map[model.OutageState]map[string]*Host{model.OutageStuck: nil, model.OutageRunning: {"db2": receives}} {
		if o := waits.Outage("db3", others, time.Time{}, atEleven(40)); o.State != want {
			t.Errorf("%s: %+v", want, o)
		}
	}
}
