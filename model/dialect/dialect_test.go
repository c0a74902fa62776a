package dialect

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAProviderOptionIsSetThroughThePluginIfThereIsOne(t *testing.T) {
	const classic = "SET GLOBAL wsrep_provider_options='pc.weight=1'"
	for n, want := range map[*model.Node]string{
		nil:                     classic,
		modeltest.Synced("db1"): classic,
		modeltest.With(modeltest.Synced("db1"), "wsrep_provider_pc_weight", "0"): "SET GLOBAL wsrep_provider_pc_weight=1",
	} {
		if got := SetProviderOption(n, "pc.weight", 1); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
