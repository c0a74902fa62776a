package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

func TestARecordingIsBundledWithoutAskingTheServers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := clusterWithClient(t)
		dir := t.TempDir()
		recording, archive := filepath.Join(dir, "shop.gtr"), filepath.Join(dir, "shop.tar.gz")
		if got := runWithDialer(t, sim.Dial, "record", "-o", recording, "--for", "2s", "-u", sim.User(),
			"--password="+sim.Password(), sim.Addresses()[0]); got.Code != 0 {
			t.Fatalf("%+v", got)
		}
		got := runWithDialer(t, refuse, "bundle", "--recording", recording, "-o", archive, "nosuchhost.invalid")
		info, err := os.Stat(archive)
		private := err == nil && info.Mode().Perm() == 0o600
		if got.Code != 0 || !strings.Contains(got.Out, archive) || !private {
			t.Errorf("%+v, %v", got, err)
		}
		if again := runWithDialer(t, refuse, "bundle", "--recording", recording, "-o", archive,
			"nosuchhost.invalid"); again.Code != exitFailed || !strings.Contains(again.Err, archive) {
			t.Errorf("a second time: %+v", again)
		}
	})
}

func TestABundleSaysWhatItSkippedOfARecording(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../testdata/stored/snapshots-v1.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for name, cut := range map[string]int{"whole.jsonl": 0, "cut.jsonl": 100} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, text[:len(text)-cut], 0o600); err != nil {
			t.Fatal(err)
		}
		got := runWithDialer(t, refuse, "bundle", "--recording", path, "-o", path+".tar.gz", "nosuchhost.invalid")
		if warned := strings.Contains(got.Err, path); got.Code != 0 || warned != (cut > 0) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestABundleTakesItsPeriodInBothSpellings(t *testing.T) {
	recorded, err := filepath.Abs("../../testdata/stored/recording-v3.gtr")
	must(t, err)
	bundled := func(period string) string {
		t.Chdir(t.TempDir())
		line := "bundle -o a.tar.gz nosuchhost.invalid " + period
		return runWithDialer(t, refuse, append(strings.Fields(line), "--recording", recorded)...).Out
	}
	whole, part := bundled("--since 2000-01-01T00:00"), bundled("--since 1s --until 1s")
	if whole == "" || part == "" || part == whole || part != bundled("--from 1s --to 1s") {
		t.Errorf("all of it: %q, a part: %q", whole, part)
	}
}
