package answer

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// links returns one row if the node is a replica.
func links(s *Session) []any {
	if s.Node.Link == nil {
		return nil
	}
	return list(s.Node)
}

// linkColumns returns the columns of SHOW REPLICA STATUS; dialect translates MySQL's names.
func linkColumns(dialect *strings.Replacer) []column {
	fault := func(name string, network bool) []column {
		code := func(n *group.Node) int {
			if network == (n.Link.Code == group.ErrNetwork) {
				return n.Link.Code
			}
			return 0
		}
		return []column{
			of(name+"_Errno", func(n *group.Node) value { return intValue(code(n)) }),
			of(name+"_Error", func(n *group.Node) value {
				if code(n) == 0 {
					return textValue("")
				}
				return textValue(n.Link.Text)
			}),
		}
	}
	out := slices.Concat([]column{
		constant("Channel_Name", textValue("")),
		constant("Connection_name", textValue("")),
		of("Source_Host", func(n *group.Node) value { return textValue(n.Link.Host) }),
		of("Source_Port", func(n *group.Node) value { return intValue(n.Link.Port) }),
		constant("Source_User", textValue("repl")),
		constant("Source_SSL_Allowed", textValue("Yes")),
		constant("Retried_transactions", intValue(0)),
		constant("Source_Server_Id", intValue(99)),
		of("Replica_IO_Running", func(n *group.Node) value { return textValue(n.Link.IORunning()) }),
		of("Replica_SQL_Running", func(n *group.Node) value { return textValue(n.Link.SQLRunning()) }),
		of("Replica_SQL_Running_State", func(n *group.Node) value {
			if n.Link.SQLRunning() != "Yes" {
				return textValue("")
			}
			return textValue("Slave has read all relay log; waiting for more updates")
		}),
		of("Seconds_Behind_Source", func(n *group.Node) value {
			return value{strconv.Itoa(int(n.Link.Behind(n.Engine.Now).Seconds())), n.Link.Code == 0 && !n.Link.Halted}
		}),
		constant("Source_Log_File", textValue("binlog.000042")),
		constant("Relay_Source_Log_File", textValue("binlog.000042")),
		of("Read_Source_Log_Pos", func(n *group.Node) value { return binlogAt(n.Engine.Now) }),
		of("Exec_Source_Log_Pos", func(n *group.Node) value { return binlogAt(n.Link.AppliedUntil(n.Engine.Now)) }),
		of("Relay_Log_Space", func(n *group.Node) value {
			return intValue((n.Engine.Now - n.Link.AppliedUntil(n.Engine.Now)).Milliseconds())
		}),
		constant("SQL_Delay", intValue(0)),
		constant("Auto_Position", intValue(0)),
		of("Using_Gtid", func(n *group.Node) value {
			if n.Link.GTID == "" {
				return textValue("No")
			}
			return textValue("Slave_Pos")
		}),
		of("Gtid_IO_Pos", func(n *group.Node) value { return textValue(n.Link.GTID) }),
		of("Gtid_Slave_Pos", func(n *group.Node) value { return textValue(n.Link.GTID) }),
	}, fault("Last_IO", true), fault("Last_SQL", false))
	for name := range strings.FieldsSeq("Retrieved_Gtid_Set Executed_Gtid_Set Replicate_Do_DB Replicate_Ignore_DB " +
		"Replicate_Do_Table Replicate_Ignore_Table Replicate_Wild_Do_Table Replicate_Wild_Ignore_Table Replicate_Do_Domain_Ids " +
		"Replicate_Ignore_Domain_Ids Relay_Log_Pos Relay_Log_File") {
		out = append(out, constant(name, null))
	}
	for i := range out {
		if !strings.HasPrefix(out[i].name, "Replicate") {
			out[i].name = dialect.Replace(out[i].name)
		}
	}
	return out
}

// binlogAt returns the source's binary log position at a simulated time.
func binlogAt(t time.Duration) value { return intValue(4000 + int64(t/time.Second)*900) }

// replicaColumns covers SHOW REPLICAS and SHOW SLAVE HOSTS.
var replicaColumns = []column{
	of("Server_id", func(t *group.Thread) value { return intValue(101 + slices.Index(t.Node.Threads.Dumps, t)) }),
	of("Server_Id", func(t *group.Thread) value { return intValue(101 + slices.Index(t.Node.Threads.Dumps, t)) }),
	of("Host", func(t *group.Thread) value { return textValue(t.Schema) }),
	constant("Port", intValue(3306)),
}
