package db

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// Settings reads all global variables and their origins. At about 700 rows and 60 KB, it runs on demand,
// rarely for a console, and once for a server whose way of starting is in question.
var Settings = &Statement{
	Name: "settings", Subject: model.SubjectSettings,
	Cadence: Cadence{
		Visible: 10 * time.Second, Hidden: 24 * time.Hour, History: 5 * time.Minute,
		When: addressOriginMatters, Prompted: reconnected,
	},
	Start: func(s *model.Sample) {
		s.Slow.Settings = &model.Settings{Rows: make(map[string]model.Assignment, 800)}
	},
	Parts: []*Statement{values, origins, sources, persisted},
}

// addressOriginMatters reports whether it is worth knowing if wsrep_cluster_address was on the command line.
func addressOriginMatters(s *model.Sample) bool {
	return settings.IsBootstrapAddress(s.Server.Peers) || s.Server.HasAgentPIDFile()
}

func reconnected(s *model.Sample, last LastRead) bool { return s.Server.Connected.After(last.At) }

// values reads the current values.
var values = &Statement{
	Name:  "settings' values",
	Forms: []Form{{SQL: "SHOW GLOBAL VARIABLES", Columns: []string{"Variable_name", "Value"}}},
	Row: func(s *model.Sample, r Row) {
		name := strings.ToLower(r.Word(0, 64))
		s.Slow.Settings.Rows[name] = model.Assignment{Value: secret.Value(name, r.Text(1, 8192))}
	},
}

// origins reads origins and defaults on MariaDB.
var origins = &Statement{
	Name: "settings' origins",
	Forms: []Form{
		{
			Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100500,
			SQL:     "SELECT VARIABLE_NAME, DEFAULT_VALUE, GLOBAL_VALUE_ORIGIN, READ_ONLY, GLOBAL_VALUE_PATH FROM information_schema.SYSTEM_VARIABLES",
			Columns: []string{"VARIABLE_NAME", "DEFAULT_VALUE", "GLOBAL_VALUE_ORIGIN", "READ_ONLY", "GLOBAL_VALUE_PATH"},
		},
		{
			Flavours: []model.Flavour{model.FlavourMariaDB},
			SQL:      "SELECT VARIABLE_NAME, DEFAULT_VALUE, GLOBAL_VALUE_ORIGIN, READ_ONLY FROM information_schema.SYSTEM_VARIABLES",
			Columns:  []string{"VARIABLE_NAME", "DEFAULT_VALUE", "GLOBAL_VALUE_ORIGIN", "READ_ONLY"},
		},
	},
	Start: func(s *model.Sample) { s.Slow.Settings.Traced = true },
	Row: func(s *model.Sample, r Row) {
		updateSetting(s, r, func(name string, a *model.Assignment) {
			a.Default = secret.Value(name, r.Text(1, 8192))
			a.Origin, a.Fixed = model.ParseOrigin(r.Raw(2)), r.Raw(3) == "YES"
			if len(r) > 4 {
				a.Path = r.Text(4, 512)
			}
		})
	},
	Refused: originsRefused,
}

const sourcesGrant = "SELECT ON performance_schema.*"

// sources reads origins on MySQL and PXC.
var sources = &Statement{
	Name: "settings' sources", Grant: sourcesGrant,
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 80000, PerfS: true,
		SQL: `SELECT VARIABLE_NAME, VARIABLE_SOURCE, VARIABLE_PATH, SET_USER, UNIX_TIMESTAMP(SET_TIME) AS SET_AT
 FROM performance_schema.variables_info`,
		Columns: []string{"VARIABLE_NAME", "VARIABLE_SOURCE", "VARIABLE_PATH", "SET_USER", "SET_AT"},
	}},
	Start: func(s *model.Sample) { s.Slow.Settings.Traced = true },
	Row: func(s *model.Sample, r Row) {
		if strings.EqualFold(r.Raw(0), "max_execution_time") {
			return // the row reflects this session's own SET
		}
		updateSetting(s, r, func(_ string, a *model.Assignment) {
			a.Origin, a.Path, a.By = model.ParseOrigin(r.Raw(1)), r.Text(2, 512), r.Text(3, 64)
			if at := r.Real(4); at.Known && at.V > 0 {
				a.Since = time.UnixMicro(int64(at.V * 1e6))
			}
		})
	},
	Refused: originsRefused,
}

// persisted reads what SET PERSIST has stored.
var persisted = &Statement{
	Name: "persisted settings", Grant: sourcesGrant,
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 80000, PerfS: true,
		SQL:     "SELECT VARIABLE_NAME, VARIABLE_VALUE FROM performance_schema.persisted_variables",
		Columns: []string{"VARIABLE_NAME", "VARIABLE_VALUE"},
	}},
	Row: func(s *model.Sample, r Row) {
		updateSetting(s, r, func(name string, a *model.Assignment) {
			a.Persisted, a.IsPersisted = secret.Value(name, r.Text(1, 8192)), true
		})
	},
	Refused: originsRefused,
}

// updateSetting modifies the row's setting if it has a global value.
func updateSetting(s *model.Sample, r Row, with func(name string, a *model.Assignment)) {
	name := strings.ToLower(r.Text(0, 64))
	if a, ok := s.Slow.Settings.Rows[name]; ok {
		with(name, &a)
		s.Slow.Settings.Rows[name] = a
	}
}

// originsRefused records the missing privilege, if that was the cause.
func originsRefused(s *model.Sample, err error) {
	if IsServerError(err, Denied...) {
		s.Slow.Settings.Grant = sourcesGrant
	}
}
