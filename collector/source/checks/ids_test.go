package checks

import (
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestEachProcessGoesOnWithTheScanOfTheLast(t *testing.T) {
	open := make([]table, 5*leastTables)
	for i := range open {
		open[i] = table{fmt.Sprintf("site%04d", i), "orders"}
	}
	file := statefile.File[map[string]idScan]{Path: filepath.Join(t.TempDir(), "ids.json")}
	seen, now := map[table]bool{}, time.Now()
	for run := range 5 {
		var scan idScan
		synctest.Test(t, func(t *testing.T) {
			store := scanStore{file: file}
			if store.load("shop", &scan) != (run > 0) || len(scan.Near) != min(run, 1) {
				t.Fatalf("run %d finds %+v", run, scan)
			}
			next := scan.next(open, now)
			for _, one := range next {
				seen[one] = true
			}
			scan.keep(map[table]model.ResourceLimit{open[7]: {Of: model.AutoIDs, Used: 99, Most: 100}}, nil, now)
			scan.advance(next, len(open), now)
			store.save("shop", scan)
		})
		if !scan.lastPass.IsZero() {
			t.Errorf("run %d counts as complete: %+v", run, scan)
		}
	}
	if len(seen) != len(open) {
		t.Errorf("%d tables were seen", len(seen))
	}
}

func TestIDsAreReadInTheHomeCluster(t *testing.T) {
	s := &model.Snapshot{Home: "shop", Nodes: modeltest.Healthy(0)}
	s.Nodes[0].Sample.Server.ClusterName, s.Nodes[1].Sample.Server.ClusterName = "linked", "shop"
	if n := idsNode(s); n != s.Nodes[1] {
		t.Error(n.ID)
	}
}

func TestATableNearItsLimitOutlastsARestartOfTheServer(t *testing.T) {
	orders, archive := table{"shop", "orders"}, table{"shop", "archive"}
	scan := idScan{Near: []table{orders}}
	if !scan.isInUse(orders, model.Num{}) || scan.isInUse(archive, model.Num{}) {
		t.Error("want only the table that was found before the restart to be in use")
	}
	if twoDays := model.N(2 * 24 * 60 * 60); !scan.isInUse(orders, twoDays) || scan.isInUse(archive, twoDays) {
		t.Error("want only the table that was near its limit to stay in use without a write")
	}
}
