package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

func TestARecordingIsBundledWithoutAskingTheServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := clusterWithClient(t)
		dir := t.TempDir()
		recording, archive := filepath.Join(dir, "shop.gtr"), filepath.Join(dir, "shop.tar.gz")
		if got := commandWithDialer(t, sim.Dial, "record", "-o", recording, "--for", "2s", "-u", sim.User(), "--password="+sim.Password(), sim.Addresses()[0]); got.code != 0 {
			t.Fatalf("%+v", got)
		}
		got := commandWithDialer(t, refuse, "bundle", "--recording", recording, "-o", archive, "nosuchhost.invalid")
		if info, err := os.Stat(archive); got.code != 0 || !strings.Contains(got.out, archive) || err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%+v, %v", got, err)
		}
		if again := commandWithDialer(t, refuse, "bundle", "--recording", recording, "-o", archive, "nosuchhost.invalid"); again.code != exitFailed || !strings.Contains(again.err, archive) {
			t.Errorf("a second time: %+v", again)
		}
	})
}
