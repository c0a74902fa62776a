package cli

import (
	"context"
	"io"
	"net"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/config"
)

func TestASpaceAfterDashPNeitherShowsNorDialsThePassword(t *testing.T) {
	t.Parallel()
	toml := program.File(t, "config.toml", "[clusters.shop]\nseeds = ['127.0.0.1:1']\n")
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		t.Errorf("%s is dialled", address)
		return refuse(ctx, network, address)
	}
	for _, line := range []string{"-p hunter2 db1", "--password hunter2! db1", "-p hunter2 shop", "shop -p hunter2", "-h db1 -p hunter2"} {
		got := runWithDialer(t, dial, append([]string{"record", "--config", toml}, strings.Fields(line)...)...)
		if got.Code != exitUsage || strings.Contains(got.Out+got.Err, "hunter2") || !strings.Contains(got.Err, "space") {
			t.Errorf("%s: %+v", line, got)
		}
	}
}

func TestAPasswordInAnAddressIsTakenOutOfTheProcessList(t *testing.T) {
	t.Parallel()
	for _, arg := range []string{"mysql://u:hunter2@a", "--host=u:hunter2@tcp(a)/", "jdbc:mariadb://a/?password=hunter2"} {
		argv := []string{"galeratop", "--", string([]byte(arg))}
		if args := takeArgs(argv); args[1] != arg || strings.Contains(argv[2], "hunter2") {
			t.Errorf("read %q, left %q", args, argv)
		}
		if got := runCommand(t, "accept", "--", arg); got.Code != exitUsage || strings.Contains(got.Err, "hunter2") {
			t.Errorf("%+v", got)
		}
	}
}

func TestTheMariadbClientsTLSFlags(t *testing.T) {
	for line, want := range map[string]config.Flags{
		"--ssl":                            {SSL: true},
		"--ssl=OFF":                        {SkipSSL: true},
		"--ssl --skip-ssl":                 {SkipSSL: true},
		"--disable-ssl --ssl":              {SSL: true},
		"--ssl-verify-server-cert":         {SSLVerifyServerCert: true},
		"--ssl-verify-server-cert=0":       {SkipSSLVerifyServerCert: true},
		"--disable-ssl-verify-server-cert": {SkipSSLVerifyServerCert: true},
	} {
		var f config.Flags
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		connectFlags(fs, &f)
		if err := fs.Parse(strings.Fields(line)); err != nil || !reflect.DeepEqual(f, want) {
			t.Errorf("%s: %+v, %v", line, f, err)
		}
	}
}

func TestAMistypedCommandIsSuggestedUnlessItIsAHost(t *testing.T) {
	toml := program.File(t, "config.toml", "[clusters.reports]\nseeds = ['127.0.0.1:1']\n")
	lookup := func(_ context.Context, host string) ([]string, error) {
		switch host {
		case "demo1":
			return []string{"127.0.0.1"}, nil
		case "chekc", "version":
		default:
			t.Errorf("%s is looked up", host)
		}
		return nil, &net.DNSError{IsNotFound: true}
	}
	for line, want := range map[string]string{
		"chekc": "galeratop check", "chekc db1 --format json": "galeratop check", "version": "galeratop --version",
		"demo1": "", "reports": "", "db1": "", "chekc:3306": "", "-p verify1 db1": "",
	} {
		var f config.Flags
		root := &cobra.Command{Use: "galeratop", Run: func(*cobra.Command, []string) {}}
		root.PersistentFlags().BoolP("help", "?", false, "")
		root.AddCommand(testRoot().Commands()...)
		connectFlags(root.Flags(), &f)
		suggestCommands(config.OSEnv(), root, &f, lookup)
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)
		root.SetArgs(expandPasswordFlag(append([]string{"--config", toml}, strings.Fields(line)...)))
		err := root.ExecuteContext(t.Context())
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestWhichAnswersToThePromptStopTheStart(t *testing.T) {
	for _, c := range []struct {
		line, cluster, typed string
		stops                bool
	}{
		{"-p secret db1", "", "secret", true},
		{"-p secret db1", "", "", true},
		{"-h db1 -p secret", "", "", true},
		{"-p s3.cret", "", "s3.cret", true},
		{"-p db1 db2", "", "secret", false},
		{"-p db1", "", "", false},
		{"db1 db2 -p", "", "db1", false},
		{"-p shop", "shop", "shop", false},
	} {
		var f config.Flags
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		connectFlags(fs, &f)
		if err := fs.Parse(expandPasswordFlag(strings.Fields(c.line))); err != nil {
			t.Fatal(err)
		}
		finishFlags(fs, &f, fs.Args())
		err := spaceAfterPassword(&f, &config.Target{Cluster: c.cluster}, c.typed)
		if !f.PasswordAsk || f.Password != "" || (err != nil) != c.stops {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
