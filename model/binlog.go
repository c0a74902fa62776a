package model

import "cmp"

// LogsApplied says whether a member's binary log, if it has one, gets the writes of the other members. On MariaDB it
// does whatever log_slave_updates is, which there only concerns asynchronous links (MDEV-24327).
func (n *Node) LogsApplied() Flag {
	if n.Sample != nil && n.Sample.Server.Flavour == FlavourMariaDB {
		return On
	}
	return ParseFlag(cmp.Or(n.Setting("log_replica_updates"), n.Setting("log_slave_updates")))
}

// BinlogLock is the Object of the lock that Percona's LOCK BINLOG FOR BACKUP takes.
const BinlogLock = "(binary log)"
