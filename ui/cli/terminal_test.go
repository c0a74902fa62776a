//go:build linux

package cli

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

const leaveAltScreen = "\x1b[?1049l"

func TestTheDemoShowsAClusterAndQuitsCleanly(t *testing.T) {
	t.Parallel()
	x := program.InTerminal(t, "demo")
	x.Shows("3 of 3 nodes Synced")
	_, _ = x.Screen.WriteString("q")
	if code := x.WaitExit(); code != 0 {
		t.Errorf("exit %d", code)
	}
	x.Shows(leaveAltScreen)
}

func TestASignalEndsTheConsoleAndRestoresTheTerminal(t *testing.T) {
	t.Parallel()
	for _, s := range []syscall.Signal{syscall.SIGHUP, syscall.SIGTERM} {
		x := program.InTerminal(t, "demo")
		x.Shows("3 of 3 nodes Synced")
		_ = x.Cmd.Process.Signal(s)
		x.WaitExit()
		x.Shows(leaveAltScreen)
	}
}

func TestARecoveryIsLeftAndTakenUpAgain(t *testing.T) {
	path := program.File(t, "config.toml",
		"[clusters.shop]\nseeds = [\""+program.ClosedPort(t)+"\", \""+program.ClosedPort(t)+"\"]\n")
	x := program.InTerminal(t, "recover", "--config", path, "shop")
	x.Shows("No known node answers")
	x.Shows("q leaves:")
	if _, err := x.Screen.WriteString("q\n"); err != nil {
		t.Fatal(err)
	}
	if code := x.WaitExit(); code != exitFailed || !strings.Contains(x.Text(), "run the same command again to continue") {
		t.Errorf("exit code %d: %s", code, x.Text())
	}
}

func TestAPasswordDoesNotShowInTheListOfProcesses(t *testing.T) {
	x := program.InTerminal(t, "-u", "nobody", "-pverysecret", "--wait", program.ClosedPort(t))
	x.Shows("down")
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", x.Cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(line, []byte("verysecret")) || !bytes.Contains(line, []byte("nobody")) {
		t.Errorf("ps shows %q", line)
	}
}

func TestAPasswordIsAskedForWithoutAnEcho(t *testing.T) {
	x := program.InTerminal(t, "-u", "nobody", "-p", "--wait", program.ClosedPort(t))
	x.Shows("Enter password: ")
	_, _ = x.Screen.WriteString("verysecret\n")
	x.Shows("down")
	if strings.Contains(x.Text(), "verysecret") {
		t.Errorf("the password was shown: %q", x.Text())
	}
}

func TestReplayTakesPrivacyFromTheFile(t *testing.T) {
	t.Parallel()
	home := directoryWith(t, map[string]string{"galeratop/config.toml": "privacy = true"})
	environment := []string{"HOME=" + home, "XDG_CONFIG_HOME=" + home}
	program.InTerminalWith(t, environment, "replay", "../../testdata/stored/recording-v3.gtr").Shows("PRIVACY")
}
