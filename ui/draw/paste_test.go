package draw

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
)

func TestACopiedStatementIsTheSameAndHoldsNoCommandOfTheClient(t *testing.T) {
	for text, want := range map[string]string{
		`SELECT 'it\'s', "a\\b", 'x\n' FROM t`: `SELECT 'it\'s', "a\\b", 'x\n' FROM t`,
		`SELECT 1 /*!99999 \! id */`:           `SELECT 1 /*!99999 ! id */`,
		"SELECT 1,\n  system_user FROM t":      "SELECT 1,\n  system_user FROM t",
		`SELECT '\\\!'`:                        `SELECT '\\!'`,
		"SELECT 'a;b',\n  source_id\nFROM t":   "SELECT 'a;b',\n  source_id\nFROM t",
		`SELECT 'a\r\nb'`:                      `SELECT 'a\r\nb'`,
		`SELECT 1 \`:                           `SELECT 1 `,
	} {
		if got, command := Pasteable(text); got != want || command != "" {
			t.Errorf("%q: %q, want %q; %q", text, got, want, command)
		}
	}
}

func TestACopiedStatementLeadsTheClientToNoOtherServer(t *testing.T) {
	for _, text := range []string{"SELECT '\\', ';\nconnect shop db9\n'", `SELECT 1 /*!99999 \r shop db9 */`} {
		if got, command := Pasteable(text); command == "" {
			t.Errorf("copied %q", got)
		}
	}
}

// The real client runs commands hidden in statements that are valid to the server.
func TestARealClientRunsNothingOutOfACopiedStatement(t *testing.T) {
	client, err := exec.LookPath("mariadb")
	if err != nil {
		testkit.Lacks(t, "the mariadb client is not installed")
	}
	sim, err := demo.Start(t.Context(), demo.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	host, port, _ := net.SplitHostPort(sim.Addresses()[0])
	mark := filepath.Join(t.TempDir(), "owned")
	works := 0
	for _, attack := range []string{
		`SELECT 1 /*!99999 \! touch ` + mark + ` */`, "SELECT 1 /*!99999 ;\nsystem touch " + mark + "\n*/",
		"SELECT 1 /*!99999 ;\n  \\! touch " + mark + "\n*/", `SELECT 'C:\', ' \! touch ` + mark + ` '`,
		"SELECT 1 /*!99999 \\d x\nx\nsystem touch " + mark + "\n*/", "SELECT 1 /*!99999 ;\n\\P touch " + mark + "\nSELECT 1;\n*/",
		"SELECT 1 /*!99999 ; system touch " + mark + "\n*/", "SELECT 1 /*!99999 ;\n/* */ -- x\n/**/system touch " + mark + "\n*/",
		"SELECT '\\', SLEEP(0), ';\nclear\nsystem touch " + mark + "\n'", "SELECT '\\', ';\nuse x\nsystem touch " + mark + "\n'",
		"help 'x' /*\nsystem touch " + mark + "\n*/", "SELECT 1 /*!99999\ndelimiter x\nx\nsystem touch " + mark + "\n*/", "SELECT 1 /*!99999 delimiter x\nx\nsystem touch " + mark + "\n*/",
	} {
		paste := func(text string) bool {
			_ = os.Remove(mark)
			cmd := exec.CommandContext(t.Context(), client, "--no-defaults", "--force", "--skip-ssl", "-h", host, "-P", port, "-u", sim.User(), "-p"+sim.Password())
			cmd.Stdin = strings.NewReader(text + "\n;\n")
			_ = cmd.Run()
			_, err := os.Stat(mark)
			return err == nil
		}
		if paste(attack) {
			works++
		}
		if text, command := Pasteable(attack); command == "" && paste(text) {
			t.Errorf("ran: %q", text)
		}
	}
	if works < 3 {
		t.Errorf("only %d of the attacks work at all", works)
	}
}
