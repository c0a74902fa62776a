package managers

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/kube"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// No operator runs here: the test writes its status, and a real API server takes the commands.
func TestInKubernetesRecoverSeesTheOperatorTakeAWrongPodAndItsCommandsChangeThat(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	k := kube.Start(t, kube.MariaDBOperator(), 3)
	target := []string{"--dry-run", "--kube", kube.Target, "--context", kube.AdminContext}
	got := labtest.Command(t, append([]string{"rolling"}, target...)...)
	if !strings.Contains(got.Out, "\nREFUSED") || !strings.Contains(got.Out, "delete pod "+k.Pod(2)) {
		t.Errorf("%+v", got)
	}

	at := func(seqno int) string {
		return fmt.Sprintf(`{"uuid":"4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77","seqno":%d}`, seqno)
	}
	for i := range 3 {
		k.Kill(i, kube.End{ExitCode: 137, Reason: "Error"})
	}
	k.Patch(`{"status":{"conditions":[{"type":"GaleraReady","status":"False"}],"galeraRecovery":{"bootstrap":{"pod":"db-0"},` +
		`"recovered":{"db-0":` + at(10) + `,"db-1":` + at(12) + `,"db-2":` + at(11) + `}}}}`)
	needed := func() (lines []string) {
		got := labtest.Command(t, append([]string{"recover", "--json"}, target...)...)
		t.Log(got.Out)
		var m walkthrough.MoveJSON
		if err := json.Unmarshal([]byte(got.Out), &m); err != nil || got.Code != program.ExitRefused ||
			m.Situation != "election" {
			t.Fatalf("%v, %+v", err, got)
		}
		for _, c := range m.ByHand {
			if !c.Optional {
				lines = append(lines, c.Line)
			}
		}
		return lines
	}
	lines := needed()
	if len(lines) != 6 || !strings.Contains(lines[2], k.Pod(1)) {
		t.Fatalf("%q", lines)
	}
	run := func(line string) {
		line = strings.ReplaceAll(line, "ITS_NAMESPACE", "default")
		if out, err := exec.CommandContext(t.Context(), "sh", "-c", line).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", line, err, out)
		}
	}
	run("kubectl --context=" + kube.AdminContext + " -n ITS_NAMESPACE create deployment mariadb-operator --image=none")
	for i, line := range lines {
		run(line)
		if i == len(lines)-2 && needed() != nil { // the last is for when all are Synced
			t.Error("the operator is not seen to take the right pod")
		}
	}
}
