package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAnEmptyAddressIsJudgedByTheNextStart(t *testing.T) {
	const empty, full = "gcomm://", "gcomm://db1,db2,db3"
	var (
		agent     = &model.Manager{Kind: model.ManagerPacemaker, Resource: "galera", Primitive: "galera"}
		unit      = &model.Manager{Kind: model.ManagerPacemaker, Resource: "database"}
		unread    = &model.Manager{Kind: model.ManagerPacemaker}
		percona   = &model.Manager{Kind: model.ManagerPerconaOperator}
		bitnami   = &model.Manager{Kind: model.ManagerBitnami}
		operator  = &model.Manager{Kind: model.ManagerMariaDBOperator}
		forced    = &model.Pod{ForcedBootstrap: "force"}
		joins     = &model.NextStart{}
		founds    = &model.NextStart{Bootstraps: "wsrep_new_cluster is in the option files"}
		forbidden = &model.NextStart{Unknown: "denied"}
	)
	for name, c := range map[string]struct {
		address string
		origin  model.Origin
		manager *model.Manager
		next    *model.NextStart
		pod     *model.Pod
		want    model.Level
	}{
		"Pacemaker's founder":                {address: empty, origin: model.OriginCommand, manager: agent},
		"Pacemaker, its state unread":        {address: empty, origin: model.OriginCommand, manager: unread},
		"Pacemaker did not pass the address": {address: empty, origin: model.OriginFile, manager: unread, want: model.LevelCritical},
		"Pacemaker only starts the unit":     {address: empty, manager: unit, next: founds, want: model.LevelCritical},
		"Percona's founder":                  {address: empty, origin: model.OriginFile, manager: percona},
		"Bitnami's founder, by SQL alone":    {address: empty, origin: model.OriginFile, manager: bitnami, want: model.LevelNotice},
		"Bitnami's founder, not forced":      {address: empty, origin: model.OriginFile, manager: bitnami, pod: &model.Pod{}},
		"Bitnami's, still forced":            {address: empty, manager: bitnami, pod: forced, want: model.LevelCritical},
		"the operator's, still forced":       {address: full, manager: operator, pod: forced, want: model.LevelWarning},
		"in the file, by SQL alone":          {address: empty, origin: model.OriginFile, want: model.LevelCritical},
		"in the file, and not restarted yet": {address: full, next: founds, want: model.LevelCritical},
		"the file was corrected":             {address: empty, origin: model.OriginFile, next: joins, want: model.LevelNotice},
		"passed by nobody knows whom":        {address: empty, origin: model.OriginCommand, next: joins, want: model.LevelWarning},
		"the host does not tell":             {address: empty, origin: model.OriginFile, next: forbidden, want: model.LevelCritical},
		"on the command line, by SQL alone":  {address: empty, origin: model.OriginCommand, want: model.LevelWarning},
		"nothing speaks of a bootstrap":      {address: full, next: forbidden},
	} {
		s := diagnosed(ownRules(), 5, func(_ int, _, _, n *model.Node) {
			modeltest.Set(n, "wsrep_cluster_address", c.address)
			n.Sample.Slow.Settings = &model.Settings{Rows: map[string]model.Assignment{
				"wsrep_cluster_address": {Value: c.address, Origin: c.origin},
			}}
			n.Manager, n.NextStart, n.Pod = c.manager, c.next, c.pod
		})
		got := model.LevelOK
		if f := findingOf(s, "empty-gcomm"); f != nil {
			got = f.Level
			checkTexts(t, f)
		}
		if got != c.want {
			t.Errorf("%s: %v, not %v", name, got, c.want)
		}
	}
}
