package ddlimpact

import (
	"testing"

	"github.com/galeratop/galeratop/model/ddl/script"
)

const (
	computedTable = "CREATE TABLE a (id int PRIMARY KEY, ts timestamp NULL); INSERT INTO a VALUES (1, NOW());"
	otherZone     = "SET time_zone = '+05:17';"
)

// computedValues says whether real nodes hold different rows afterwards. The lab checks that.
var computedValues = map[string]bool{
	"ALTER TABLE a ADD c char(36) DEFAULT (uuid())":                                                     true,
	"ALTER TABLE a ADD c double DEFAULT rand()":                                                         true,
	"ALTER TABLE a ADD c char(80) DEFAULT CURRENT_USER":                                                 true,
	"SET @v = 5; ALTER TABLE a ADD c int DEFAULT (@v)":                                                  true,
	"ALTER TABLE a ADD c datetime(6) DEFAULT CURRENT_TIMESTAMP":                                         true,
	"ALTER TABLE a ADD c datetime(6) DEFAULT utc_timestamp(6)":                                          true,
	otherZone + "ALTER TABLE a ADD c datetime DEFAULT NOW()":                                            true,
	otherZone + "ALTER TABLE a ADD c timestamp DEFAULT '2020-01-01'":                                    true,
	otherZone + "ALTER TABLE a MODIFY ts datetime":                                                      true,
	otherZone + "ALTER TABLE a ADD c date AS (DATE(ts)) VIRTUAL":                                        false,
	otherZone + "ALTER TABLE a ADD c timestamp DEFAULT NOW()":                                           false,
	otherZone + "ALTER TABLE a ADD c datetime DEFAULT utc_timestamp()":                                  false,
	"ALTER TABLE a MODIFY ts datetime":                                                                  false,
	"ALTER TABLE a ADD c datetime DEFAULT NOW()":                                                        false,
	"ALTER TABLE a ADD c int DEFAULT (id * 2)":                                                          false,
	"ALTER TABLE a ADD c char(9) DEFAULT 'uuid()'":                                                      false,
	"ALTER TABLE a ADD c int AUTO_INCREMENT UNIQUE":                                                     false,
	"ALTER TABLE a CHANGE ts c timestamp(6) NULL DEFAULT NOW(6)":                                        false,
	"TRUNCATE a; ALTER TABLE a ADD c char(36) DEFAULT (uuid())":                                         false,
	"ALTER TABLE a ADD c char(36); ALTER TABLE a ALTER c SET DEFAULT (uuid()); UPDATE a SET c = uuid()": false,
}

func TestWhatEachNodeComputesDifferentlyIsDangerous(t *testing.T) {
	for sql, differs := range computedValues {
		report, err := offline(t).judge(t.Context(), script.Split(computedTable+sql))
		must(t, err)
		if (outcome(report) == "dangerous rows-diverge") != differs || (report.Verdict == Harmless) == differs {
			t.Errorf("%s: %s", sql, outcome(report))
		}
	}
}
