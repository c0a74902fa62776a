package diagnosis

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// watchSeconds diagnoses a healthy cluster that is changed in each second, and returns all snapshots.
func watchSeconds(seconds int, change func(second int, nodes []*model.Node)) (all []*model.Snapshot) {
	d := NewDiagnosis()
	for second := range seconds {
		s := &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(second) * time.Second)}
		s.Nodes = modeltest.Healthy(second)
		for _, n := range s.Nodes {
			n.Sample.Server.Connected = modeltest.HealthyStart
		}
		change(second, s.Nodes)
		galera.Complete(s)
		d.Next(s)
		all = append(all, s)
	}
	return all
}

func withFound(change func(n *model.Node)) *model.Snapshot {
	return watchSeconds(5, func(_ int, nodes []*model.Node) { change(nodes[1]) })[4]
}

func TestEachLimitThatIsReachedIsAFindingWithAdvice(t *testing.T) {
	inDirectory := []model.Resource{model.Inodes, model.Room, model.Directory}
	ofProcess := []model.Resource{model.Tasks, model.UserProcesses, model.Descriptors, model.AddressSpace}
	for _, of := range slices.Concat(ofProcess, inDirectory) {
		limit := model.ResourceLimit{Of: of, Used: 99, Most: 100}
		if slices.Contains(inDirectory, of) {
			limit.In = model.Dir{Variable: "tmpdir", Path: "/srv/tmp"}
		}
		s := withFound(func(n *model.Node) { n.Found.Limits = []model.ResourceLimit{limit} })
		if f := findingOf(s, "limit-reached"); f == nil || f.About != "db2:3306" || f.Why == "" || f.Do[0] == "" {
			t.Errorf("resource %s: %+v", of, s.Findings)
		}
	}
}

func TestAServerThatAnswersOnItsOwnHostIsNotSaidToHang(t *testing.T) {
	s := withFound(func(n *model.Node) {
		n.Link, n.Listed, n.Failure = model.LinkDown, true, &model.Failure{Kind: model.FailTimeout}
		n.Found.Port = model.PortOwn
	})
	if findingOf(s, "port-blocked") == nil || findingOf(s, "silent") != nil {
		t.Errorf("%+v", s.Findings)
	}
}

func TestOnlyAnUnexpectedErrorThatRepeatsIsAWarning(t *testing.T) {
	for _, c := range []struct {
		code, count int
		want        model.Level
	}{{1062, 30, model.LevelNotice}, {1146, 1, model.LevelNotice}, {1146, 5, model.LevelWarning}} {
		s := withFound(func(n *model.Node) {
			n.Found.Errors = &model.ClientErrors{List: []model.ClientError{
				{Code: 1213, Count: 40},
				{Code: c.code, Count: c.count},
			}}
		})
		if f := findingOf(s, "statements-fail"); f == nil || f.Level != c.want {
			t.Errorf("%+v: %+v", c, s.Findings)
		}
	}
}

func TestTheAdviceInAnErrorIsPassedOn(t *testing.T) {
	const advice = "Please use mariadb-upgrade to fix this error"
	s := withFound(func(n *model.Node) {
		message := "Column count of mysql.proc is wrong. Expected 21, found 20. " + advice
		n.Found.Errors = &model.ClientErrors{List: []model.ClientError{{Code: 1558, Count: 9, Message: message}}}
	})
	if f := findingOf(s, "statements-fail"); f == nil || !strings.HasSuffix(f.Do[0], advice) {
		t.Errorf("%+v", s.Findings)
	}
}

func TestWhatATraceHasLeftIsAFindingUntilThePluginIsOff(t *testing.T) {
	for rate, want := range map[string]bool{"1": true, "0": false} {
		s := withFound(func(n *model.Node) {
			n.Found.TraceLeft = true
			n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"sql_error_log_rate": rate}}
		})
		if got := findingOf(s, "trace-left") != nil; got != want {
			t.Errorf("with the rate %s: %+v", rate, s.Findings)
		}
	}
}

func TestHeavyWorkIsWatchedUntilItHasStalledTheWritersTwice(t *testing.T) {
	client := func(id uint64, state, query string, age time.Duration) model.Process {
		return model.Process{ID: id, User: "app", Host: "web", Command: "Query", State: state, Query: query, Time: age}
	}
	all := watchSeconds(9, func(second int, nodes []*model.Node) {
		add := func(n *model.Node, p model.Process) { n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, p) }
		if second%4 != 0 {
			add(nodes[1], client(90, "altering table", "ALTER TABLE history ADD KEY (a)", 0))
		}
		if second%4 == 3 {
			add(nodes[0], client(91, "Waiting for certification", "UPDATE t SET v = 1", 1500*time.Millisecond))
		}
	})
	if !all[4].Pending || findingOf(all[4], "writes-held-up").Level != model.LevelNotice {
		t.Errorf("after one stall: pending %v, %+v", all[4].Pending, all[4].Findings)
	}
	if f := findingOf(all[8], "writes-held-up"); f == nil || f.Level != model.LevelWarning {
		t.Errorf("after two: %+v", all[8].Findings)
	}
}

func TestASchemaChangeThatQueuesBehindAStallIsNotBlamedForIt(t *testing.T) {
	all := watchSeconds(6, func(second int, nodes []*model.Node) {
		waits := func(n *model.Node, state, query string, since int) {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, model.Process{
				ID: 90, User: "app", Host: "web", Command: "Query", State: state, Query: query,
				Time: time.Duration(since+second) * time.Second,
			})
		}
		if second < 3 {
			waits(nodes[0], "Waiting for certification", "UPDATE t SET v = 1", 27)
			waits(nodes[1], "Waiting to execute in isolation", "ALTER TABLE t ADD w INT", 0)
		}
	})
	if f := findingOf(all[len(all)-1], "writes-held-up"); f != nil {
		t.Errorf("%+v", f)
	}
}

func TestAnEventThatNoNodeRuns(t *testing.T) {
	var elsewhere model.Flag
	for own, want := range map[model.Flag]bool{elsewhere: true, model.On: false, model.Off: false} {
		all := watchSeconds(4, func(_ int, nodes []*model.Node) {
			for _, n := range nodes {
				n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"event_scheduler": "ON"}}
				n.Sample.Slow.Events = &model.ScheduledEvents{
					Reading: model.Reading{At: n.Sample.At}, Enabled: map[string]model.Flag{"app.tidy": elsewhere},
				}
			}
			nodes[0].Sample.Slow.Events.Enabled["app.tidy"] = own
		})
		if got := findingOf(all[3], "event-runs-nowhere") != nil; got != want {
			t.Errorf("%v: %+v", own, all[3].Findings)
		}
	}
}

func TestWhatPreflightHasFoundIsTheCauseOfAFailedStart(t *testing.T) {
	s := withFound(func(n *model.Node) {
		modeltest.Down(n)
		n.Found.Start = &model.StartFault{
			Text: "another process listens on its state transfer port, 4444", Do: []string{"Find it with ss -ltnp."},
		}
	})
	if len(s.Findings) == 0 || s.Findings[0].Rule != "start-fails" {
		t.Errorf("%+v", s.Findings)
	}
}

func TestACopyFromBeforeAnSSTIsANotice(t *testing.T) {
	kept := model.KeptCopy{Path: "/var/lib/mysql.galeratop-20260102T030405Z", Size: 20 << 30}
	s := watchSeconds(5, func(_ int, nodes []*model.Node) { nodes[1].Found.Copies = []model.KeptCopy{kept} })[4]
	if f := findingOf(s, "copy-kept"); f == nil || f.Level != model.LevelNotice || len(f.Evidence) != 1 {
		t.Errorf("want a notice that lists the copy: %+v", s.Findings)
	}
}

func TestWhatTheRoutineChecksFindIsAWarning(t *testing.T) {
	disk := model.ResourceLimit{
		Of: model.Room, Used: 99 << 30, Most: 100 << 30,
		In: model.Dir{Variable: "datadir", Path: "/srv/db"},
	}
	fault := model.StartFault{Text: "would fail in an SST: this host has no socat", Do: []string{"Install it."}}
	for id, change := range map[string]func(*model.Node){
		"running-out":       func(n *model.Node) { n.Found.HostLimits = []model.ResourceLimit{disk} },
		"unwritable":        func(n *model.Node) { n.Found.Unwritable = []string{"/srv/db/shop"} },
		"restart-fails":     func(n *model.Node) { n.Found.StartFaults = []model.StartFault{fault} },
		"retire-unfinished": func(n *model.Node) { n.Found.RetireLeft = true },
		"option-hidden": func(n *model.Node) {
			line := model.HidingLine{Option: "wsrep_provider_options", File: "/etc/mysql/mariadb.conf.d/zz-galeratop.cnf"}
			n.Found.Files = &model.FileSettings{Hiding: []model.HidingLine{line}}
		},
		"time-zones-differ": func(n *model.Node) { n.Found.Zone = &model.Zone{0, time.Hour} },
		"forced-recovery":   func(n *model.Node) { n.Sample.Slow.Variables.Values["innodb_force_recovery"] = "1" },
	} {
		s := watchSeconds(5, func(_ int, nodes []*model.Node) {
			for _, n := range nodes {
				n.Found.Zone = &model.Zone{}
			}
			change(nodes[1])
		})[4]
		if len(s.Findings) != 1 || findingOf(s, id) == nil || s.Headline.Level != model.LevelWarning {
			t.Errorf("%s: %+v", id, s.Findings)
		}
	}
}

func TestOptionFilesAreComparedWithWhatRunsAndWithEachOther(t *testing.T) {
	const changes, differently = "restart-changes", "starts-differently"
	for name, c := range map[string]struct {
		setting, others, own, running string // running is "" if a restart would not change it
		want                          map[string]model.Level
	}{
		"equal":          {"max_connections", "400", "400", "", nil},
		"other hardware": {"innodb_buffer_pool_size", "1073741824", "2147483648", "", nil},
		"for an hour":    {"max_connections", "400", "400", "900", map[string]model.Level{changes: model.LevelNotice}},
		"in one file": {"innodb_strict_mode", "TRUE", "FALSE", "ON", map[string]model.Level{
			changes: model.LevelNotice, differently: model.LevelWarning,
		}},
	} {
		s := watchSeconds(5, func(_ int, nodes []*model.Node) {
			for _, n := range nodes {
				n.Found.Files = &model.FileSettings{Written: []string{c.setting}, Next: map[string]string{c.setting: c.others}}
			}
			own := nodes[1].Found.Files
			own.Next[c.setting] = c.own
			if c.running != "" {
				own.Changes = []model.SettingChange{{Name: c.setting, Now: c.running, Next: c.own}}
			}
		})[4]
		got := map[string]model.Level{}
		for _, f := range s.Findings {
			got[f.Rule] = f.Level
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v; want %v", name, got, c.want)
		}
	}
}
