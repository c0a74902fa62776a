package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Registry lists the replicas of a source. Those whose report_host is not set have no address in
// it.
var Registry = &Statement{
	Name: "replicas", Subject: model.SubjectRegistry,
	Cadence: Cadence{Hidden: 10 * time.Second, Visible: 10 * time.Second, When: hasReplicas},
	Start:   func(s *model.Sample) { s.Slow.Registry = &model.Registry{} },
	Parts:   []*Statement{registered},
}

var registered = &Statement{
	Name: "registered replicas", Grant: "REPLICATION SLAVE",
	Forms: []Form{
		{Flavours: MySQLFamily, Since: 80022, SQL: "SHOW REPLICAS", ByName: true, Columns: registeredColumns("Server_Id")},
		{SQL: "SHOW SLAVE HOSTS", ByName: true, Columns: registeredColumns("Server_id")},
	},
	Refused: func(s *model.Sample, err error) {
		r := &s.Slow.Registry.Reading
		r.Error = model.Printable(err.Error(), 300)
		if IsServerError(err, Denied...) {
			r.Grant = "REPLICATION SLAVE"
			if s.Server.Flavour == model.FlavourMariaDB && s.Server.Release >= 100502 {
				r.Grant = "REPLICATION MASTER ADMIN"
			}
			r.Error = "the account lacks " + r.Grant
		}
	},
	Row: func(s *model.Sample, r Row) {
		if rows := s.Slow.Registry.Rows; len(rows) < maxRegistered {
			s.Slow.Registry.Rows = append(rows, model.Registered{ServerID: r.Num(0), Host: r.Text(1, 256), Port: r.Num(2)})
		}
	},
}

// maxRegistered exceeds any realistic number of replicas.
const maxRegistered = 500

func registeredColumns(id string) []string { return []string{id, "Host", "Port"} }

func hasReplicas(s *model.Sample) bool { return s.Dumps() > 0 }
