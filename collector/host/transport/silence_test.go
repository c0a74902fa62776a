package transport

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

// silentHost answers only once a file exists. A hasty login always fails if it is slow. Each command that is sent is noted.
func silentHost(t *testing.T, slow bool) (way Transport, back func(), sent func() string) {
	t.Helper()
	dir := t.TempDir()
	t.Cleanup(func() { hosttest.Must(t, os.Rename(dir, dir+".ended")) }) // a login in the background would refill it
	script := `echo "$*" >>` + dir + `/sent
silent() { echo "ssh: connect to host db1 port 22: Connection timed out" >&2; exit 255; }
[ -e ` + dir + `/back ] || silent
`
	if slow {
		script += `case "$*" in *ConnectTimeout*) silent;; esac`
	}
	back = func() { hosttest.Must(t, os.WriteFile(dir+"/back", nil, 0o600)) }
	return fakeSSH(t, script).Remembering(), back, func() string {
		text, _ := os.ReadFile(dir + "/sent")
		return string(text)
	}
}

func TestASilentHostIsOnlyProbedUntilItIsBack(t *testing.T) {
	hosttest.Shorten(t, &probeShared, 0)
	way, back, sent := silentHost(t, false)
	for range 3 {
		if _, err := way.Run(t.Context(), "db1", Reading("ls")); KindOf(err) != Unreachable {
			t.Fatal(err)
		}
	}
	if _, err := way.Run(t.Context(), "db1", Command{Argv: []string{"rm"}}); KindOf(err) != Unreachable {
		t.Fatal(err)
	}
	for what, want := range map[string]int{"db1 ls": 1, "ControlPath=none": 2, "db1 rm": 1} {
		if strings.Count(sent(), what) != want {
			t.Errorf("not %d of %s:\n%s", want, what, sent())
		}
	}
	back()
	if _, err := way.Run(t.Context(), "db1", Reading("ls")); err != nil {
		t.Errorf("the first reading after its return: %v", err)
	}
}

func TestAHostThatIsTooSlowForAProbeIsNotSilentForEver(t *testing.T) {
	hosttest.Shorten(t, &probeShared, 0)
	way, back, _ := silentHost(t, true)
	_, err := way.Run(t.Context(), "db1", Reading("ls"))
	back()
	for end := time.Now().Add(20 * time.Second); err != nil && time.Now().Before(end); {
		_, err = way.Run(t.Context(), "db1", Reading("ls"))
	}
	if err != nil {
		t.Error(err)
	}
}
