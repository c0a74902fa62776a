package systemd

import (
	"strings"
	"testing"
)

func TestTheManualHasWhatTheLabSetsUp(t *testing.T) {
	p, err := readManual("../../../../docs")
	if err != nil {
		t.Fatal(err)
	}
	for begin, text := range map[string]string{"Cmnd_Alias": p.sudoers, "Host": p.ssh, "host_command": p.hostCommand, "[Service]": p.guard} {
		if !strings.HasPrefix(text, begin) {
			t.Errorf("this does not begin with %s:\n%s", begin, text)
		}
	}
}
