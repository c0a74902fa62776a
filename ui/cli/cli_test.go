package cli

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli/manual"
)

func TestMain(m *testing.M) {
	manual.Files = os.DirFS("../..") // .ci/package checks that the binary has them
	program.Main(m, Main)
}

var must = program.Must

// runCommand and the next three are copies of those in labtest, which imports this package.
func runCommand(t *testing.T, args ...string) program.Outcome { return runWithDialer(t, nil, args...) }

func runWithDialer(t *testing.T, dial dialFunc, args ...string) program.Outcome {
	return runWith(t, Setup{Dial: dial, Env: program.NewEnv(t)}, args)
}

func runAt(t *testing.T, home string, dial dialFunc, args ...string) program.Outcome {
	program.SetHome(t, home)
	return runWith(t, Setup{Dial: dial}, args)
}

func runWith(t *testing.T, s Setup, args []string) program.Outcome {
	var out, err bytes.Buffer
	s.In, s.Out, s.Err = strings.NewReader(""), &out, &err
	code := New(s).Run(t.Context(), args)
	return program.Outcome{Out: out.String(), Err: err.String(), Code: code}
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

func TestAMistakeIsOneLineThatSaysWhatAndWhere(t *testing.T) {
	t.Parallel()
	toml := program.File(t, "config.toml", "refresh = \"1s\"\n[clusters.shop]\nsedes = [\"a\"]\n")
	cnf := program.File(t, "my.cnf", "[client]\nuser=lab\n[galeratop\n")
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
			got := runCommand(t, c.args...)
			oneLine := got.Out == "" && strings.Count(got.Err, "\n") == 1
			if got.Code != c.code || !oneLine || !strings.HasPrefix(got.Err, "galeratop: ") {
				t.Errorf("exit %d, stdout %q, stderr %q", got.Code, got.Out, got.Err)
			}
			for _, word := range c.says {
				if !strings.Contains(got.Err, word) {
					t.Errorf("%q does not name %s", got.Err, word)
				}
			}
		})
	}
}

func TestCheckCallsAClusterThatDoesNotAnswerUnknown(t *testing.T) {
	t.Parallel()
	address := program.ClosedPort(t)
	got := runCommand(t, "check", address)
	if got.Code != 3 || !strings.HasPrefix(got.Out, address+": unknown: ") ||
		!strings.Contains(got.Out, "connection refused") {
		t.Errorf("%+v", got)
	}
}

// A hung server accepts connections but never sends a greeting.
func TestCheckIsNotOKWhileAMemberHangs(t *testing.T) {
	t.Parallel()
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
		path := program.File(t, "config.toml",
			fmt.Sprintf("[clusters.shop]\nseeds = [%q]\nnodes = [%q]\nuser = %q\npassword = %q\n",
				sim.Addresses()[0], hung, sim.User(), sim.Password()))
		if got := runWithDialer(t, dial, "check", "--config", path, "shop"); got.Code != 1 ||
			!strings.Contains(got.Out, hung) {
			t.Errorf("%+v", got)
		}
	})
}

func TestHelpUsesTheMysqlClientsFlagNames(t *testing.T) {
	t.Parallel()
	got := runCommand(t, "--help")
	got.Out += runCommand(t, "help", "connection").Out
	for _, word := range []string{"-h", "--host", "-P", "-u", "-p", "--defaults-file", "--login-path", "--ssl-mode", "demo", "config"} {
		if !strings.Contains(got.Out, word) {
			t.Errorf("help lacks %s", word)
		}
	}
	if got.Code != 0 || got.Err != "" {
		t.Errorf("exit %d, %q", got.Code, got.Err)
	}
}

func TestManPageAndCompletionsAreThere(t *testing.T) {
	t.Parallel()
	if got := runCommand(t, "completion", "bash"); got.Code != 0 || !strings.Contains(got.Out, "galeratop") {
		t.Errorf("%.200q, exit %d", got.Out, got.Code)
	}
}

func TestTheConfigurationIsWrittenFoundAndValidated(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "sub", "config.toml")
	if got := runCommand(t, "config", "init", "--config", path); got.Code != 0 || !strings.Contains(got.Out, path) {
		t.Fatalf("init: %+v", got)
	}
	if got := runCommand(t, "config", "check", "--config", path); got.Code != 0 ||
		!strings.Contains(got.Out, ": ok") {
		t.Errorf("check: %+v", got)
	}
	if got := runCommand(t, "config", "path", "--config", path); got.Out != path+"\n" {
		t.Errorf("path: %+v", got)
	}
	if got := runCommand(t, "config", "init", "--config", path); got.Code != 2 || !strings.Contains(got.Err, path) {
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
