package db

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// linkRow is an answer to SHOW ALL SLAVES STATUS with these values, the others being empty.
func linkRow(values map[string]string) Row {
	columns := replicaStatus.Forms[0].Columns
	row := make(Row, len(columns))
	for i, name := range columns {
		row[i] = values[name]
	}
	return row
}

func TestReplicationFiltersAreDetected(t *testing.T) {
	plain := map[string]string{"Master_Host": "db1", "Relay_Log_Pos": "629", "Relay_Log_Space": "1544"}
	if l := linkOf(linkRow(plain)); l.Filtered || l.RelayPos != model.N(629) || l.Waiting != model.N(1544) {
		t.Errorf("%+v", l)
	}
	filters := replicaStatus.Forms[0].Columns[firstFilter:]
	if len(filters) != 8 || !slices.Contains(filters, "Replicate_Do_DB") || !slices.Contains(filters, "Replicate_Ignore_Domain_Ids") {
		t.Errorf("%q", filters)
	}
	for _, name := range filters {
		if !linkOf(linkRow(map[string]string{name: "shop"})).Filtered {
			t.Errorf("with %s it takes everything", name)
		}
	}
}

// MySQL's coordinator names the applier that stopped last, and the others stop after the one that failed.
func TestTheFirstTransactionThatFailedIsToBlame(t *testing.T) {
	const id = "4e2e5177-fb05-11f1-bcfb-02fc00000001:"
	type failed struct {
		code        int64
		transaction string
	}
	for name, c := range map[string]struct {
		workers []failed
		want    failed
	}{
		"one":                        {[]failed{{1032, id + "5"}}, failed{1032, id + "5"}},
		"the others gave way":        {[]failed{{1032, id + "5"}, {errPriorWorkerFailed, id + "6"}, {errPriorWorkerFailed, id + "7"}}, failed{1032, id + "5"}},
		"one gave way before":        {[]failed{{errPriorWorkerFailed, id + "7"}, {1032, id + "5"}}, failed{1032, id + "5"}},
		"two failed, the later soon": {[]failed{{1062, id + "10"}, {1032, id + "9"}}, failed{1032, id + "9"}},
		"without GTIDs":              {[]failed{{1062, "ANONYMOUS"}, {errPriorWorkerFailed, "ANONYMOUS"}}, failed{1062, "ANONYMOUS"}},
		"nobody may see them":        {nil, failed{errPriorWorkerFailed, ""}},
	} {
		l := &model.Source{SQLError: model.ReplicationError{Code: errPriorWorkerFailed}}
		for _, w := range c.workers {
			applyWorkerError(l, model.ReplicationError{Code: w.code}, w.transaction)
		}
		if got := (failed{l.SQLError.Code, l.FailedGTID}); got != c.want {
			t.Errorf("%s: %+v, not %+v", name, got, c.want)
		}
	}
}
