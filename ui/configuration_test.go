package ui

import (
	"context"
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// commonSettings returns a node's settings in a cluster without drift.
func commonSettings(n *model.Node) map[string]model.Assignment {
	file := func(value string) model.Assignment {
		return model.Assignment{Value: value, Origin: model.OriginFile, Path: "/etc/mysql/conf.d/galera.cnf"}
	}
	return map[string]model.Assignment{
		"binlog_format": file("ROW"), "wsrep_node_name": file(n.Name), "datadir": file("/var/lib/mysql/"),
		"sql_mode":               {Value: "STRICT_TRANS_TABLES", Default: "STRICT_TRANS_TABLES", Origin: model.OriginCompiled},
		"max_connections":        file("2000"),
		"wait_timeout":           {Value: "28800", Default: "28800", Origin: model.OriginCompiled},
		"wsrep_provider_options": file("gcs.fc_limit = 16; evs.suspect_timeout = PT5S; pc.weight = 1"),
	}
}

// configured is a cluster of n nodes whose settings are changed.
func configured(n int, change func(name string, rows map[string]model.Assignment)) *world {
	return cluster(n).with(func(_ uint64, n *model.Node) {
		rows := commonSettings(n)
		change(n.Name, rows)
		n.Sample.Slow.Settings = &model.Settings{Reading: model.Reading{At: n.Sample.At}, Traced: true, Rows: rows}
	})
}

func drifted(n int) *world {
	return configured(n, func(name string, rows map[string]model.Assignment) {
		switch name {
		case "db2":
			rows["sql_mode"] = model.Assignment{Value: "NO_ENGINE_SUBSTITUTION", Default: "STRICT_TRANS_TABLES", Origin: model.OriginRuntime}
		case "db3":
			rows["max_connections"] = model.Assignment{Value: "3000", Default: "151", Origin: model.OriginRuntime}
			rows["wsrep_node_name"] = model.Assignment{Value: "db2", Origin: model.OriginFile}
			rows["wsrep_provider_options"] = model.Assignment{Value: "gcs.fc_limit = 200; evs.suspect_timeout = 5; pc.weight = 1"}
		}
	})
}

var configScenes = map[string]func() *world{
	"calm":  func() *world { return configured(3, func(string, map[string]model.Assignment) {}) },
	"drift": func() *world { return drifted(3) },
	"nine":  func() *world { return drifted(9) },
}

func TestTheConfigurationPaneLooksAsItDid(t *testing.T) {
	for scene, build := range configScenes {
		for _, size := range sizes {
			name := fmt.Sprintf("configuration-%s-%dx%d", scene, size[0], size[1])
			t.Run(name, func(t *testing.T) {
				watch(t, build(), console.Options{NoColor: true}, size[0], size[1], func(s *screen) {
					s.Tick(3).Press("7").Tick(1).Press("Home", "Down").Golden(name, false)
				})
			})
		}
	}
}

func TestProblemsAndTunedSettingsAreShownAtFirst(t *testing.T) {
	watch(t, drifted(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(3).Press("7").Tick(1)
		s.Line("sql_mode").Has("must be equal", "NO_ENGINE_SUBSTITUTION *")
		s.Line("max_connections").Has("set at runtime", "3000 *")
		s.Line("wsrep_node_name").Has("must differ")
		s.Line("gcs.fc_limit").Has("200")
		s.Lacks("datadir").Line("wait_timeout").Has("same on all", "28800")
		s.Press("d").Has("sql_mode").Lacks("datadir", "evs.suspect_timeout", "wait_timeout")
		s.Press("d").Has("non-default settings", "datadir").Lacks("wait_timeout", "evs.suspect_timeout")
		s.Press("d").Has("everything", "wait_timeout", "evs.suspect_timeout")
	})
}

func TestTheFilterSearchesAllSettings(t *testing.T) {
	watch(t, drifted(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("/", "w", "a", "i", "t", "_", "Enter").Has("wait_timeout").Lacks("sql_mode")
	})
}

func TestTheSettingThatAFilterNamesIsTheOneInDetail(t *testing.T) {
	w := configured(3, func(_ string, rows map[string]model.Assignment) {
		rows["lock_wait_timeout"] = model.Assignment{Value: "86400", Origin: model.OriginFile}
	})
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("/", "wait_timeout", "Enter").Has("── wait_timeout").Lacks("── lock_wait")
	})
}

func TestASettingsDetailTellsWhereEachValueComesFrom(t *testing.T) {
	watch(t, drifted(3), console.Options{}, 120, 40, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("/", "s", "q", "l", "_", "Enter", "Home", "Enter")
		s.Has("db1", "default", "db2", "set at runtime", "lost at the next restart unless the option file says the same", "default value")
		s.Press("Esc").Has("sql_mode")
	})
}

func TestUnreadSettingsAreShownAsUnknown(t *testing.T) {
	w := drifted(3)
	w.with(func(tick uint64, n *model.Node) {
		if n.Name == "db3" && tick > 4 {
			n.Sample.Slow.Settings = &model.Settings{}
			n.Sample.Slow.Variables = nil
		}
	})
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(4).Press("7").Tick(1).Line("max_connections").Has("2000", "?")
	})
}

// fakeFiles are option files in which somebody has raised max_connections; db3's
// cannot be read.
type fakeFiles struct{}

func (fakeFiles) Files(_ context.Context, nodes []*model.Node) []inventory.NodeOptions {
	out := make([]inventory.NodeOptions, len(nodes))
	for i, n := range nodes {
		out[i] = inventory.NodeOptions{Node: n.ID, Options: host.Part[host.FileOptions]{Value: host.FileOptions{Values: map[string]string{
			"max_connections": "4000", "binlog_format": "ROW", "wsrep_node_name": n.Name, "datadir": "/var/lib/mysql",
			"wsrep_provider_options": "gcs.fc_limit=16",
		}}}}
		if n.Name == "db3" {
			out[i].Options = host.Part[host.FileOptions]{Unknown: "db3 cannot be reached to run my_print_defaults"}
		}
	}
	return out
}

func TestOptionFilesAreComparedWithWhatRuns(t *testing.T) {
	watch(t, drifted(3), console.Options{Files: fakeFiles{}}, 120, 40, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("f").Notice().Has("2 nodes", "not read", "db3 cannot be reached")
		s.Line("max_connections").Has("file differs", "2000 *")
		s.Line("sql_mode").Has("NO_ENGINE_SUBSTITUTION *")
		s.Lacks("datadir", "binlog_format")
		s.Press("/", "m", "a", "x", "_", "c", "Enter", "Down", "Enter")
		s.Has("option files say", "4000", "takes effect at the next restart", "set at runtime, lost at the next restart unless")
	})
}

// dangerousFiles are option files with a dangerous setting that is not in effect yet.
type dangerousFiles struct{}

func (dangerousFiles) Files(_ context.Context, nodes []*model.Node) []inventory.NodeOptions {
	out := make([]inventory.NodeOptions, len(nodes))
	for i, n := range nodes {
		values := map[string]string{"wsrep_cluster_address": "gcomm://db1,db2,db3", "init_connect": "SET @shop = 'secret'"}
		if n.Name == "db2" {
			values["wsrep_cluster_address"] = "gcomm://"
		}
		out[i] = inventory.NodeOptions{Node: n.ID, Options: host.Part[host.FileOptions]{Value: host.FileOptions{Values: values}}}
	}
	return out
}

func withDangerousFiles(t *testing.T, watched func(*screen)) {
	t.Helper()
	w := configured(3, func(_ string, rows map[string]model.Assignment) {
		rows["wsrep_cluster_address"] = model.Assignment{Value: "gcomm://db1,db2,db3", Origin: model.OriginFile}
		rows["init_connect"] = model.Assignment{Value: "SET @shop = 'secret'", Origin: model.OriginFile}
	})
	watch(t, w, console.Options{Files: dangerousFiles{}}, 120, 40, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("f")
		watched(s)
	})
}

func TestADangerThatOnlyTheOptionFileHoldsIsAsBadAsOneThatRuns(t *testing.T) {
	withDangerousFiles(t, func(s *screen) {
		s.Line("wsrep_cluster_address").Has("!", "danger in file", "gcomm://db1,db2,db3 *")
		s.Has("The option files of db2 say gcomm://, effective at its next start. Then: The next restart of db2 may")
		s.Press("Enter").Has("Then: The next restart of db2 may bootstrap a")
	})
}

func TestOptionFilesAreMaskedAsWhatRuns(t *testing.T) {
	withDangerousFiles(t, func(s *screen) {
		s.Press("/", "i", "n", "i", "t", "_", "Enter", "Down", "Enter").Has("option files say", "secret").Lacks("drift")
		s.Press("Esc", "P", "Enter").Has("option files say", "SET @shop = ?").Lacks("secret", "drift")
	})
}

func TestWithoutAWayToTheHostsTheFilesKeySaysWhatToConfigure(t *testing.T) {
	watch(t, drifted(3), console.Options{Demo: "calm"}, 120, 40, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("f").Notice().Has("--ssh HOST")
	})
}

// onSetting selects the first matching setting in the Configuration pane.
func (s *screen) onSetting(letters string) *screen {
	s.Tick(3).Press("7").Tick(1).Press("/")
	for _, c := range letters {
		s.Press(string(c))
	}
	return s.Press("Enter", "Down")
}

func TestScreensOfAChangedSettingLookAsTheyDid(t *testing.T) {
	for _, size := range actionSizes {
		look := func(s *screen, name string) {
			s.Golden(fmt.Sprintf("setting-%s-%dx%d", name, size[0], size[1]), size[0] == 80)
		}
		r := &fakeRunner{}
		watch(t, drifted(3), console.Options{FakeRunner: r, Files: fakeFiles{}}, size[0], size[1], func(s *screen) {
			s.onSetting("fc_l").Press("f", "c")
			look(s, "pick")
			s.Press("Down", "Enter", "6", "4")
			look(s, "ask")
			s.Tick(1).Press("Enter")
			look(s, "waive")
			s.Press("Esc", "Esc", "Esc").Tick(1).Press("Enter").Tick(1).Press("C", "6", "4").Tick(1).Press("Enter")
			look(s, "plan")
			s.Tick(1).Press("shop-prod").Tick(1).Press("Enter")
			news := r.jobs[0].news
			for i, name := range []string{"db1", "db2"} {
				news <- actions.Progress{Step: i, Stage: actions.Done, Text: "gcs.fc_limit is 64, it was 16 on " + name}
			}
			news <- actions.Progress{Step: 2, Stage: actions.Running}
			s.settle()
			look(s, "running")
		})
	}
}

func TestTheLastQuestionRepeatsWhatWasOverridden(t *testing.T) {
	watch(t, drifted(3), console.Options{FakeRunner: &fakeRunner{}}, 80, 24, func(s *screen) {
		s.onSetting("fc_l").Press("f", "c", "Down", "Enter", "6", "4").Tick(1).Press("Enter").Lacks("to run this")
		s.Tick(1).Press("only db2").Tick(1).Press("Enter").Has("│ ▲ ", "declared ", "to run this")
	})
}

func TestAKeyThatCannotChangeASettingSaysWhy(t *testing.T) {
	watch(t, drifted(3), console.Options{FakeRunner: &fakeRunner{}}, 120, 30, func(s *screen) {
		s.onSetting("pc.w").Press("c").Notice().Has("there is an action for pc.weight that checks its consequences: weight")
		s.Press("Enter").Row(-1).Has("c C change: there is an action for pc.weight")
		s.Press("C").Row(-1).Has("C: there is an action for pc.weight")
	})
	watch(t, drifted(3), console.Options{FakeRunner: &fakeRunner{}, ReadOnly: true}, 120, 30, func(s *screen) {
		s.onSetting("max_c").Press("C").Notice().Has("C: read-only mode")
	})
}

func TestAnInvalidValueIsRejectedAtThePrompt(t *testing.T) {
	r := &fakeRunner{}
	watch(t, drifted(3), console.Options{FakeRunner: r}, 120, 30, func(s *screen) {
		s.onSetting("max_c").Press("C", "m", "a", "n", "y", "Enter").Has(`max_connections is a number, now 2000; "many" is not`)
		s.Press("Esc").Tick(1).Press("C", "9", "9", "Enter", "Tab").
			Has("Set max_connections to 99", "SET GLOBAL max_connections = 99", "Type shop-prod and Enter")
		s.Press("Esc", "Esc")
		if len(r.plans) != 0 {
			t.Error("something was run")
		}
	})
}

func TestTheDetailOfAnUnsavedSettingHasTheLinesThatMakeItLast(t *testing.T) {
	watch(t, drifted(3), console.Options{FakeRunner: &fakeRunner{}}, 120, 40, func(s *screen) {
		s.onSetting("max_c").Press("Enter").Has("To persist it", "# db3", "max_connections = 3000", "mysql::server::override_options:", "    max_connections: 3000")
		s.Press("y").Row(-1).Has("copy the lines for the option file, Hiera and Ansible")
	})
}

func TestAFilterMatchesTheHiddenValueOfASetting(t *testing.T) {
	w := configured(3, func(_ string, rows map[string]model.Assignment) {
		rows["init_connect"] = model.Assignment{Value: "SET @tenant = 'meier'"}
	})
	watch(t, w, console.Options{Privacy: true}, 160, 40, func(s *screen) {
		s.Tick(3).Press("7").Tick(1).Press("/", "mei.r", "Enter").Has("init_connect", "1 of").Lacks("meier")
	})
}
