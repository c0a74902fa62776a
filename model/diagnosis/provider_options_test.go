package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestProviderOptionsAreReadFromVariablesOfTheirOwnWhereThePluginServesThem(t *testing.T) {
	values := map[string]string{"wsrep_provider_options": "gcs.fc_limit = 16; pc.weight = 1"}
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{Slow: model.Slow{Variables: &model.Variables{Values: values}}}}
	if v, ok := n.Running("gcs.fc_limit"); !ok || v != "16" {
		t.Errorf("%q, %v", v, ok)
	}
	if w, ok := galera.WeightOf(n); !ok || w != 1 {
		t.Errorf("%d, %v", w, ok)
	}
	values["wsrep_provider_pc_bootstrap"], values["wsrep_provider_gcs_fc_limit"], values["wsrep_provider_pc_weight"] = "OFF", "64", "3"
	if v, ok := n.Running("gcs.fc_limit"); !ok || v != "64" {
		t.Errorf("with the plugin %q, %v", v, ok)
	}
	if w, ok := galera.WeightOf(n); !ok || w != 3 {
		t.Errorf("with the plugin %d, %v", w, ok)
	}
}
