package cli

import (
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
)

func TestPreflightTriesOptionsOnlyForThisMachine(t *testing.T) {
	var f preflightFlags
	own, err := f.options()
	must(t, err)
	if !f.wantsTrial(own.Transport) {
		t.Error("want a trial for this machine")
	}
	if f.wantsTrial(transport.Transport{Prefix: []string{"ssh", "{host}"}}) {
		t.Error("want no trial for a host that is reached by ssh")
	}
}
