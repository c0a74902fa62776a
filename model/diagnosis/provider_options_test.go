package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// The plugin's variables also show what an option file says of them, which never reaches the provider.
func TestProviderOptionsAreThoseOfTheProviderAndNotOfItsPlugin(t *testing.T) {
	values := map[string]string{
		"wsrep_provider_options": "gcs.fc_limit = 16; pc.weight = 1", "wsrep_provider_pc_bootstrap": "OFF",
		"wsrep_provider_gcs_fc_limit": "64", "wsrep_provider_pc_weight": "3",
	}
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{}}
	n.Sample.Slow.Variables = &model.Variables{Values: values}
	if v, ok := n.Running("gcs.fc_limit"); !ok || v != "16" {
		t.Errorf("gcs.fc_limit is %q, %v; want 16", v, ok)
	}
	if w, ok := galera.WeightOf(n); !ok || w != 1 {
		t.Errorf("the weight is %d, %v; want 1", w, ok)
	}
}
