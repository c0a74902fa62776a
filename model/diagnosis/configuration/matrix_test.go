package configuration

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

func TestValuesAreComparedByWhatTheyMean(t *testing.T) {
	for _, c := range []struct {
		name, a, b string
		same       bool
	}{
		{"evs.suspect_timeout", "PT5S", "5", true},
		{"evs.suspect_timeout", "PT5S", "PT0.5S", false},
		{"evs.inactive_timeout", "PT1M30S", "PT90S", true},
		{"evs.keepalive_period", "P1DT1H", "PT25H", true},
		{"gcache.size", "64M", "67108864", true},
		{"gcache.size", "1G", "1024M", true},
		{"gcache.size", "128M", "128", false},
		{"wsrep_certify_nonpk", "ON", "1", true},
		{"pc.ignore_sb", "false", "no", true},
		{"pc.ignore_sb", "false", "true", false},
		{"gcs.fc_factor", "1.0", "1", true},
		{"wsrep_cluster_address", "gcomm://a,b,c", "gcomm://c, a,b", true},
		{"wsrep_cluster_address", "gcomm://a,b,c", "gcomm://", false},
		{"wsrep_cluster_address", "gcomm://a,b?pc.wait_prim=no", "gcomm://b,a", false},
		{"sql_mode", "STRICT_TRANS_TABLES,NO_ZERO_DATE", "NO_ZERO_DATE,STRICT_TRANS_TABLES", true},
		{"sql_mode", "", "NO_ZERO_DATE", false},
		{"binlog_format", "row", "ROW", true},
		{"wsrep_cluster_name", "Shop", "shop", false},
		{"innodb_data_file_path", "Infinity", "inf", false},
		// As MariaDB 11.8 spells them in variables, and others in the provider's list.
		{"pc.ignore_quorum", "FALSE", "OFF", true},
		{"gcs.fc_factor", "1.000000", "1.0", true},
		{"gcs.fc_single_primary", "NO", "OFF", true},
		{"evs.view_forget_timeout", "P1D", "86400.000000", true},
		{"evs.info_log_mask", "0x0", "0", true},
		{"evs.debug_log_mask", "0x1", "0x11", false},
	} {
		if got := settings.Equivalent(c.name, c.a, c.b); got != c.same {
			t.Errorf("%s: %q and %q mean the same: %t", c.name, c.a, c.b, got)
		}
	}
}

func TestAPeriodWithoutAnyUnitIsNone(t *testing.T) {
	for _, text := range []string{"P", "PT", "", "5S", "PT5", "PTxS", "P5S"} {
		if d, ok := settings.ParsePeriod(text); ok {
			t.Errorf("%q is read as %s", text, d)
		}
	}
}

// configured is a snapshot of Primary members with these settings.
func configured(columns ...map[string]string) *model.Snapshot {
	s := &model.Snapshot{At: time.Unix(1000, 0)}
	for i, values := range columns {
		rows := make(map[string]model.Assignment, len(values))
		for name, value := range values {
			rows[name] = model.Assignment{Value: value}
		}
		n := &model.Node{ID: fmt.Sprint("n", i+1), Name: fmt.Sprint("db", i+1), Link: model.LinkUp, Sample: &model.Sample{}}
		n.Sample.Status.ClusterStatus = "Primary"
		n.Sample.Slow.Settings = &model.Settings{Reading: model.Reading{At: s.At}, Rows: rows}
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

func TestOptionsOfTheProviderAreOneRowHoweverServersReportThem(t *testing.T) {
	m := SideBySide(configured(
		map[string]string{"wsrep_provider_options": "base_dir = /a/; base_host = 10.0.0.1; debug = no; gcs.fc_limit = 16; pc.ignore_sb = false; ist.recv_addr = 10.0.0.1"},
		map[string]string{
			"wsrep_provider_options": "gcs.fc_limit = 64; pc.ignore_sb = false", "wsrep_provider_pc_bootstrap": "OFF",
			"wsrep_provider_base_dir": "/b/", "wsrep_provider_base_host": "10.0.0.2",
			"wsrep_provider_debug": "OFF", "wsrep_provider_gcs_fc_limit": "99",
			"wsrep_provider_pc_ignore_sb": "OFF", "wsrep_provider_ist_recv_addr": "10.0.0.2", "wsrep_provider": "/usr/lib/x.so",
		},
	))
	for i := range m.Rows {
		r := &m.Rows[i]
		if want := r.Name == "gcs.fc_limit"; r.Notable() != want {
			t.Errorf("%s: %s", r.Name, r.Summary(m.Nodes))
		}
		if strings.HasPrefix(r.Name, "wsrep_provider_") {
			t.Errorf("%s has a row of its own", r.Name)
		}
	}
	if v := rowNamed(t, m, "gcs.fc_limit").Summary(m.Nodes); v != "db1 has 16, db2 has 64" {
		t.Error(v)
	}
}

func TestWhatDiffersByReleaseOnlyIsNotNotable(t *testing.T) {
	s := configured(map[string]string{"histogram_type": "DOUBLE", "max_connections": "151"}, map[string]string{"histogram_type": "JSON", "max_connections": "300"})
	for i, release := range []model.Release{101119, 110809} {
		s.Nodes[i].Sample.Server.Release = release
		rows := s.Nodes[i].Sample.Slow.Settings.Rows
		for name, a := range rows {
			if a.Origin = model.OriginCompiled; a.Value == "300" {
				a.Origin = model.OriginFile
			}
			rows[name] = a
		}
	}
	m := SideBySide(s)
	if r := rowNamed(t, m, "histogram_type"); r.Notable() || !r.Differs {
		t.Errorf("%+v", r)
	}
	if r := rowNamed(t, m, "max_connections"); !r.Notable() {
		t.Errorf("%+v", r)
	}
	s.Nodes[1].Sample.Server.Release = 101119
	m = SideBySide(s)
	if r := rowNamed(t, m, "histogram_type"); !r.Notable() {
		t.Error("two defaults of one release are a difference")
	}
}

func rowNamed(t *testing.T, m Matrix, name string) *Row {
	t.Helper()
	for i := range m.Rows {
		if m.Rows[i].Name == name {
			return &m.Rows[i]
		}
	}
	t.Fatalf("there is no row %s", name)
	return nil
}

func TestTheMatrixTellsWhatMustBeEqualFromWhatMustDiffer(t *testing.T) {
	m := SideBySide(configured(
		map[string]string{"wsrep_node_incoming_address": "AUTO", "wsrep_node_name": "a", "sql_mode": "X", "hostname": "h1", "max_connections": "100", "binlog_format": "ROW"},
		map[string]string{"wsrep_node_name": "b", "sql_mode": "Y", "hostname": "h2", "max_connections": "200", "binlog_format": "row"},
		map[string]string{"wsrep_node_incoming_address": "AUTO", "wsrep_node_name": "b", "sql_mode": "X", "hostname": "h3", "max_connections": "100", "binlog_format": "ROW"},
	))
	for _, c := range []struct {
		name           string
		differs, wrong bool
		notable        bool
		odd            string // a letter a node
	}{
		{"wsrep_node_incoming_address", false, false, false, "..."},
		{"wsrep_node_name", true, true, true, "..."},
		{"sql_mode", true, true, true, ".o."},
		{"hostname", true, false, false, "..."},
		{"max_connections", true, false, true, ".o."},
		{"binlog_format", false, false, false, "..."},
	} {
		r := rowNamed(t, m, c.name)
		odd := []byte("...")
		for i, cell := range r.Cells {
			if cell.Odd {
				odd[i] = 'o'
			}
		}
		if r.Differs != c.differs || (r.Wrong != "") != c.wrong || r.Notable() != c.notable || string(odd) != c.odd {
			t.Errorf("%s: differs %t, wrong %q, notable %t, odd %s", c.name, r.Differs, r.Wrong, r.Notable(), odd)
		}
	}
	if m.Rows[0].Wrong == "" {
		t.Errorf("%s comes first although nothing is wrong with it", m.Rows[0].Name)
	}
}

func TestProviderOptionsAreRowsOfTheirOwn(t *testing.T) {
	m := SideBySide(configured(
		map[string]string{"wsrep_provider_options": "gcs.fc_limit = 16; evs.suspect_timeout = PT5S; base_host = 10.0.0.1"},
		map[string]string{"wsrep_provider_options": "gcs.fc_limit = 100; evs.suspect_timeout = 5; base_host = 10.0.0.2"},
	))
	if r := rowNamed(t, m, "gcs.fc_limit"); r.Wrong == "" || !r.Cells[0].Odd || !r.Cells[1].Odd {
		t.Errorf("gcs.fc_limit of 16 and 100 is %+v", r)
	}
	if r := rowNamed(t, m, "evs.suspect_timeout"); r.Differs {
		t.Error("PT5S and 5 differ")
	}
	if r := rowNamed(t, m, "base_host"); r.Notable() {
		t.Error("each node has its own base_host, and that is notable")
	}
}

func TestANodeOutsideOfThePrimaryComponentIsShownButNotCompared(t *testing.T) {
	s := configured(map[string]string{"sql_mode": "X"}, map[string]string{"sql_mode": "X"}, map[string]string{"sql_mode": "Y"})
	s.Nodes[2].Sample.Status.ClusterStatus = "non-Primary"
	r := rowNamed(t, SideBySide(s), "sql_mode")
	if r.Wrong != "" || r.Differs || r.Cells[2].Value != "Y" {
		t.Errorf("%+v", r)
	}
}

func TestWhatWasReadBeforeARestartIsNotShownAsRunning(t *testing.T) {
	s := configured(map[string]string{"sql_mode": "X"}, map[string]string{"sql_mode": "Y"})
	s.Nodes[1].Restart = s.At.Add(time.Second)
	r := rowNamed(t, SideBySide(s), "sql_mode")
	if r.Cells[1].Known || r.Differs {
		t.Errorf("%+v", r)
	}
}

func TestMeaningIsAnEquivalenceForAnyValues(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"ON", "off", "1", "0", "64M", "67108864", "PT5S", "5", "a,b", "b,a", "gcomm://", "", "true", "X", "1.0", "NaN"}
	names := []string{"sql_mode", "gcache.size", "datadir", "wsrep_cluster_address", "anything"}
	pick := func() string { return strings.TrimSpace(pieces[random.IntN(len(pieces))]) }
	for range 5000 {
		name, a, b, c := names[random.IntN(len(names))], pick(), pick(), pick()
		if !settings.Equivalent(name, a, a) || settings.Equivalent(name, a, b) != settings.Equivalent(name, b, a) {
			t.Fatalf("%s: %q and %q", name, a, b)
		}
		if settings.Equivalent(name, a, b) && settings.Equivalent(name, b, c) && !settings.Equivalent(name, a, c) {
			t.Fatalf("%s: %q, %q and %q", name, a, b, c)
		}
	}
}
