package errorlog

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/model"
)

// proofs has, for each cause whose cure can hurt, an error that must be in the log.
var proofs = map[string]string{
	"sst-port-taken":    "socat[7] E bind(5, {AF=2 0.0.0.0:4444}, 16): Address already in use",
	causeEarlierSST:     "previous SST script still running...",
	"sst-leftovers":     "mbstream: Can't create/write to file './ibdata1' (Errcode: 17 File exists)",
	"sst-position":      "WSREP: SST position can't be set in past. Requested: 5, Current: 9",
	model.CauseAhead:    "WSREP: Reversing history: 9 -> 5, this member has applied 4 more events than the group",
	model.CauseOutvoted: "WSREP: Inconsistency detected: Inconsistent by consensus",
	"same-uuid":         "WSREP: A node with the same UUID already exists in the cluster",
	"evicted":           "WSREP: this node has been evicted out of the cluster, gcomm backend restart is required",
	model.CausePort:     "Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use",
	"tc-log":            "Found 1 prepared transactions! It means that the server was not shut down properly",
	"gcache":            "WSREP: Corrupt buffer header: addr: 0x7f00, seqno: 5",
	model.CauseRows:     "Slave SQL: Duplicate entry '3'; handler error HA_ERR_FOUND_DUPP_KEY; the event's master log FIRST",
	model.CauseCorrupt:  "InnoDB: Database page corruption on disk or a failed read of file './d/t.ibd'",
}

func TestACureThatCanHurtNeedsALineThatProvesItsCause(t *testing.T) {
	for i := range causes {
		c := &causes[i]
		texts := []string{c.Cure}
		for _, r := range c.Rivals {
			texts = append(texts, r.Check)
		}
		var outage model.Outage
		setCause(&outage, c)
		proof, listed := proofs[c.ID]
		switch kinds := harm.In(texts...); {
		case len(kinds) == 0 && !listed:
		case outage.Effect == "":
			t.Errorf("%s advises %v, and declares no effect", c.ID, kinds)
		case c.Grade() != model.GradeShown:
			t.Errorf("%s is only possible, and advises %v", c.ID, kinds)
		case Match(Line{Level: Error, Text: proof}) != c:
			t.Errorf("%s advises %v, and no line that proves it is listed", c.ID, kinds)
		}
	}
}

func TestALineThatProvesNothingIsNoTrace(t *testing.T) {
	for _, text := range []string{
		"Data Dictionary initialization failed.",
		"Do you already have another server running on port: 3306 ?",
		"The file may be corrupt, or of another version",
		"Can't write to table (errno: 135)",
		"Error parsing action fragment header: -71 (Protocol error).",
		"Error parsing '/data/pool.dump', unable to load buffer pool (stage 2)",
		"gcs_proto_ver value 300 is out of range [0, 255]",
		"BIGINT UNSIGNED value is out of range in 'a - 1'",
		"\t at gu_asio.cpp:listen():7': 99 (Cannot assign requested address)",
	} {
		if c := Match(Line{Level: Error, Text: text}); c != nil {
			t.Errorf("%q is taken for %s", text, c.ID)
		}
	}
}

func TestAnIncorrectKeyFileIsDamageOnlyInTheDataDirectory(t *testing.T) {
	damage := Match(Line{Level: Error, Text: "Index for table './app/m.MYI' is corrupt; try to repair it"})
	for file, want := range map[string]bool{"./app/m.MYI": true, "/tmp/#sql_1a2b_0.MYI": false} {
		text := "/usr/sbin/mysqld: Incorrect key file for table '" + file + "'; try to repair it"
		if got := Match(Line{Level: Error, Text: text}); damage == nil || (got == damage) != want {
			t.Errorf("%s: got %+v, want damage: %t", file, got, want)
		}
	}
}
