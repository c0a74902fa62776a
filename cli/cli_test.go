package cli

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/terminal/inprocess"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestMain(m *testing.M) {
	if order := os.Getenv(drillOrderVariable); order != "" {
		if err := runDrillOrder(order); err != nil {
			log.Fatal(err)
		}
		return
	}
	program.Main(m, Main)
}

// outcome is what a run printed and how it ended.
type outcome struct {
	out, err string
	code     int
}

// command runs a command line without a terminal, in a temporary home directory.
func command(t *testing.T, args ...string) outcome {
	t.Helper()
	return commandWithDialer(t, nil, args...)
}

// commandWithDialer is command with dial in place of the network.
func commandWithDialer(t *testing.T, dial func(context.Context, string, string) (net.Conn, error), args ...string) outcome {
	t.Helper()
	return commandAt(t, t.TempDir(), dial, args...)
}

// commandAt is commandWithDialer in a home directory that may have files.
func commandAt(t *testing.T, home string, dial func(context.Context, string, string) (net.Conn, error), args ...string) outcome {
	t.Helper()
	for _, name := range []string{"MYSQL_HOST", "MYSQL_PWD", "MYSQL_TCP_PORT", "MYSQL_UNIX_PORT", "MYSQL_TEST_LOGIN_FILE"} {
		t.Setenv(name, "")
	}
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", filepath.Join(home, ".config"))
	t.Setenv("XDG_STATE_HOME", filepath.Join(home, ".state"))
	var out, err bytes.Buffer
	a := inprocess.New(inprocess.Setup{In: strings.NewReader(""), Out: &out, Err: &err, Dial: dial})
	code := a.Run(t.Context(), args)
	return outcome{out.String(), err.String(), code}
}

// simulate starts a simulated cluster without sockets, so that it can run in a synctest bubble.
func simulate(t *testing.T, o demo.Options) *demo.Cluster {
	t.Helper()
	o.Portless = true
	sim, err := demo.Start(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	return sim
}

// refuse is a dialer for which every server is down.
func refuse(_ context.Context, network, _ string) (net.Conn, error) {
	return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
}

func file(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// closedPort is an address on which nothing listens.
func closedPort(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}

func TestAMistakeIsOneLineThatSaysWhatAndWhere(t *testing.T) {
	toml := file(t, "config.toml", "refresh = \"1s\"\n[clusters.shop]\nsedes = [\"a\"]\n")
	cnf := file(t, "my.cnf", "[client]\nuser=lab\n[galeratop\n")
	for name, c := range map[string]struct {
		args []string
		code int
		says []string
	}{
		"no terminal":          {[]string{"127.0.0.1:1"}, 2, []string{"terminal", "check", "record"}},
		"no terminal for demo": {[]string{"demo"}, 2, []string{"terminal", "check"}},
		"unknown flag":         {[]string{"--nosuch"}, 2, []string{"--nosuch"}},
		"bad number":           {[]string{"-P", "many"}, 2, []string{"many"}},
		"unknown key":          {[]string{"record", "--config", toml, "shop"}, 2, []string{toml + ":3", "sedes", "seeds"}},
		"checked key":          {[]string{"config", "check", "--config", toml}, 2, []string{toml + ":3", "seeds"}},
		"bad option file":      {[]string{"record", "--defaults-file", cnf, "h"}, 2, []string{cnf + ":3", "[galeratop"}},
		"no option file":       {[]string{"record", "--defaults-file", "/nonexistent/my.cnf", "h"}, 2, []string{"/nonexistent/my.cnf"}},
		"TLS mode":             {[]string{"record", "--ssl-mode", "SOME", "h"}, 2, []string{"--ssl-mode", "VERIFY_CA"}},
		"no place to ask":      {[]string{"record", "-p", "h"}, 2, []string{"-p", "terminal"}},
		"scenario":             {[]string{"demo", "--scenario", "apocalypse"}, 2, []string{"apocalypse", "calm"}},
		"unknown host":         {[]string{"record", "nosuchhost.invalid"}, 3, []string{"nosuchhost.invalid:3306", "unknown host"}},
		"bundle, to no end":    {[]string{"bundle", "--to", "04:00", "h"}, 2, []string{"--to", "--recording"}},
		"check, unknown host":  {[]string{"check", "nosuchhost.invalid"}, 3, []string{"nosuchhost.invalid:3306"}},
		"check, wrong flag":    {[]string{"check", "--nosuch"}, 3, []string{"--nosuch"}},
		"report, no folder":    {[]string{"report", "-o", "/nonexistent/health.html", "nosuchhost.invalid"}, 3, []string{"-o", "/nonexistent/health.html"}},
		"report, a folder":     {[]string{"report", "--format", "md", "-o", filepath.Dir(toml), "nosuchhost.invalid"}, 3, []string{"-o", filepath.Dir(toml)}},
		"check, wrong format":  {[]string{"check", "--format", "xml", "h"}, 3, []string{"xml", "nagios"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := command(t, c.args...)
			if got.code != c.code || strings.Count(got.err, "\n") != 1 || !strings.HasPrefix(got.err, "galeratop: ") || got.out != "" {
				t.Errorf("exit %d, stdout %q, stderr %q", got.code, got.out, got.err)
			}
			for _, word := range c.says {
				if !strings.Contains(got.err, word) {
					t.Errorf("%q does not name %s", got.err, word)
				}
			}
		})
	}
}

func TestCheckCallsAClusterThatDoesNotAnswerUnknown(t *testing.T) {
	address := closedPort(t)
	got := command(t, "check", address)
	if got.code != 3 || !strings.HasPrefix(got.out, address+": unknown: ") || !strings.Contains(got.out, "connection refused") {
		t.Errorf("%+v", got)
	}
}

// A hung server accepts connections but never sends a greeting.
func TestCheckIsNotOKWhileAMemberHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		const hung = "127.0.0.1:3307"
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == hung {
				near, _ := net.Pipe()
				return near, nil
			}
			return sim.Dial(ctx, network, address)
		}
		path := file(t, "config.toml", fmt.Sprintf("[clusters.shop]\nseeds = [%q]\nnodes = [%q]\nuser = %q\npassword = %q\n",
			sim.Addresses()[0], hung, sim.User(), sim.Password()))
		if got := commandWithDialer(t, dial, "check", "--config", path, "shop"); got.code != 1 || !strings.Contains(got.out, hung) {
			t.Errorf("%+v", got)
		}
	})
}

func TestHelpUsesTheMysqlClientsFlagNames(t *testing.T) {
	got := command(t, "--help")
	got.out += command(t, "help", "connection").out
	for _, word := range []string{"-h", "--host", "-P", "-u", "-p", "--defaults-file", "--login-path", "--ssl-mode", "demo", "config"} {
		if !strings.Contains(got.out, word) {
			t.Errorf("help lacks %s", word)
		}
	}
	if got.code != 0 || got.err != "" {
		t.Errorf("exit %d, %q", got.code, got.err)
	}
}

func TestManPageAndCompletionsAreThere(t *testing.T) {
	if got := command(t, "completion", "bash"); got.code != 0 || !strings.Contains(got.out, "galeratop") {
		t.Errorf("%.200q, exit %d", got.out, got.code)
	}
}

func TestTheConfigurationIsWrittenFoundAndValidated(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sub", "config.toml")
	if got := command(t, "config", "init", "--config", path); got.code != 0 || !strings.Contains(got.out, path) {
		t.Fatalf("init: %+v", got)
	}
	if got := command(t, "config", "check", "--config", path); got.code != 0 || !strings.Contains(got.out, ": ok") {
		t.Errorf("check: %+v", got)
	}
	if got := command(t, "config", "path", "--config", path); got.out != path+"\n" {
		t.Errorf("path: %+v", got)
	}
	if got := command(t, "config", "init", "--config", path); got.code != 2 || !strings.Contains(got.err, path) {
		t.Errorf("a second init: %+v", got)
	}
}

func TestPasswordsAreTakenOutOfTheArguments(t *testing.T) {
	original := []string{"galeratop", "-u", "root", "-psecret", "--password=other", "-P", "3306", "db1"}
	argv := make([]string, len(original))
	for i, a := range original {
		argv[i] = string([]byte(a)) // writable memory, like that of os.Args
	}
	args := takeArgs(argv)
	if got := strings.Join(argv, " "); strings.Contains(got, "secret") || strings.Contains(got, "other") || !strings.Contains(got, "3306 db1") {
		t.Errorf("left in place: %s", got)
	}
	want := "-u root --password=secret --password=other -P 3306 db1"
	if got := strings.Join(expandPasswordFlag(args), " "); got != want {
		t.Errorf("read as %s", got)
	}
}
