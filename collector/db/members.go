package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

const membersSQL = "SELECT node_uuid, node_name, node_incoming_address FROM mysql.wsrep_cluster_members LIMIT 1000"

var memberColumns = []string{"node_uuid", "node_name", "node_incoming_address"}

// Members reads the membership table. On a non-Primary node it lists the last Primary Component, whose members must be
// checked before a bootstrap.
var Members = &Statement{
	Name: "members", Subject: model.SubjectMembers,
	Cadence: Cadence{Hidden: time.Minute, Visible: time.Minute},
	Grant:   "SELECT ON mysql.wsrep_cluster_members", Dirty: true,
	Forms: []Form{
		{Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100400, SQL: membersSQL, Columns: memberColumns},
		{Flavours: []model.Flavour{model.FlavourPXC, model.FlavourMySQL}, Since: 80000, SQL: membersSQL, Columns: memberColumns},
	},
	Start: func(s *model.Sample) { s.Slow.Members = &model.Members{} },
	Row: func(s *model.Sample, r Row) {
		m := model.Member{UUID: r.Word(0, 64), Name: r.Word(1, 64), Address: s.Server.FillPorts(r.Word(2, 256))}
		s.Slow.Members.Rows = append(s.Slow.Members.Rows, m)
	},
}

// View reads the age of the current view from the update time of the membership table, which servers rewrite with every
// Primary view.
var View = &Statement{
	Name: "view", Subject: model.SubjectView,
	Cadence: Cadence{Hidden: time.Minute, Visible: time.Minute},
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB}, Since: 100400,
		SQL: `SELECT TIMESTAMPDIFF(SECOND, UPDATE_TIME, NOW()) AS AGE FROM information_schema.TABLES
 WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = 'wsrep_cluster_members'`,
		Columns: []string{"AGE"},
	}},
	Start: func(s *model.Sample) { s.Slow.View = &model.GroupView{} },
	Row: func(s *model.Sample, r Row) {
		s.Slow.View.Age, s.Slow.View.Known = max(r.Duration(0, time.Second), 0), r.Num(0).Known
	},
}
