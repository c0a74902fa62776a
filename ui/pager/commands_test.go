package pager

import "testing"

func TestTheCommandsOfAPageNameTheCluster(t *testing.T) {
	for text, want := range map[string]string{
		"Run galeratop logs --since 15m: it shows all.":     "Run galeratop logs shop --since 15m: it shows all.",
		"Run galeratop recover, or galeratop verify.":       "Run galeratop recover shop, or galeratop verify shop.",
		"Run galeratop salvage --dismiss with the cluster.": "Run galeratop salvage shop --dismiss.",
		"Run galeratop salvage with the cluster, and wait.": "Run galeratop salvage shop, and wait.",
		"galeratop logs in again, and galeratop checks it.": "galeratop logs in again, and galeratop checks it.",
		"Use galeratop recover (R). It checks.":             "Use galeratop recover shop. It checks.",
		"Use galeratop recover --ssh db1.":                  "Use galeratop recover --ssh db1.",
		"Run galeratop forget db3.":                         "Run galeratop forget db3.",
	} {
		if got := withCluster(text, "shop"); got != want {
			t.Errorf("got %q; want %q", got, want)
		}
	}
}
