package source

import (
	"cmp"
	"context"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// DataSize reads the size of the data if a probe limits how long an SST may take.
func DataSize(driver func(address string) (*mysql.Config, error)) Source {
	probed := func(n *model.Node) bool { return n.Pod != nil && n.Pod.ProbeLimit > 0 }
	asked := func(j Job) *model.Node { return lists.Find(model.NodesWhere(j.Nodes, probed), (*model.Node).Synced) }
	return &Of[model.Num]{
		ID: "data-size", What: "the size of the data", Grant: "PROCESS", ForCluster: true,
		Timeout: 5 * time.Second, Decides: true,
		Due: func(j Job, _ *model.Num) bool {
			interval := time.Hour // data grows slowly, and the statement visits every tablespace
			if j.Failures > 0 {
				interval = 5 * time.Minute
			}
			return asked(j) != nil && j.Age() >= interval
		},
		Read: func(ctx context.Context, j Job, known *model.Num) error {
			n := asked(j)
			session, err := db.Dial(ctx, driver, n.Address, n.Sample.Server.SparePort)
			if err != nil {
				return err
			}
			defer session.Close()
			bytes, err := session.DataSize(ctx)
			*known = cmp.Or(bytes, *known)
			return err
		},
		Put: func(j Job, bytes model.Num) { j.DataSize = bytes },
	}
}
