package operations

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// recoverTimeout allows for InnoDB replaying its whole log.
const recoverTimeout = 12 * time.Hour

// recovery is a command that prints the position that InnoDB knows.
type recovery struct {
	argv []string
	// evaluates means it is a script that passes its arguments to eval.
	evaluates bool
	// files means it accepts --defaults-file.
	files bool
}

// recoveries lists the commands by flavour; the first that exists is used. --disable-log-error sends the server's
// output to stderr.
var recoveries = map[model.Flavour][]recovery{
	model.FlavourMariaDB: {
		{argv: []string{"galera_recovery", "{defaults}"}, evaluates: true, files: true},
		{argv: []string{"mariadbd", "{defaults}", "--user={user}", "--wsrep-recover", "--disable-log-error"}, files: true},
	},
	model.FlavourPXC: {
		mysqlRecovery,
		// The script hides the server's errors, and only repeats a seqno that grastate.dat has.
		{argv: []string{"mysql-systemd", "galera-recovery"}},
	},
	model.FlavourMySQL: {mysqlRecovery},
}

var mysqlRecovery = recovery{
	argv: []string{
		"mysqld", "{defaults}", "--user={user}", "--wsrep-recover", "--log-error-verbosity=3", "--disable-log-error",
	},
	files: true,
}

// RecoverLines returns the command lines that Recover tries, in order.
func RecoverLines(facts host.Facts) []string {
	all := recoverArgs(facts)
	out := make([]string, len(all))
	for i, argv := range all {
		out[i] = quote.ShellLine(argv)
	}
	return out
}

// recoverArgs returns the recovery commands usable for the node.
func recoverArgs(facts host.Facts) [][]string {
	var out [][]string
	for _, r := range recoveries[facts.Flavour] {
		if facts.Contained { // no script passes on the container's arguments, and its helper has no network
			if !slices.Contains(r.argv, "--wsrep-recover") {
				continue
			}
			r.argv = append(slices.Insert(slices.Clone(r.argv), 2, "{arguments}"), "--skip-networking",
				"--socket=/tmp/recovery.sock", "--pid-file=/tmp/recovery.pid") // it is the entrypoint that prepares /run
		}
		named := facts.DefaultsFile + facts.GroupSuffix
		if named != "" && (!r.files || r.evaluates && !quote.IsShellWord(named)) {
			continue
		}
		argv := host.WithDefaults(r.argv, &facts)
		for i, word := range argv {
			if word == "--user={user}" {
				argv[i] = "--user=" + facts.Account()
			}
		}
		out = append(out, argv)
	}
	return out
}

// Recover reads a node's position from InnoDB by running the server with --wsrep-recover, streaming output to line. It
// fails unless the server is proven stopped.
func Recover(
	ctx context.Context, w transport.Transport, name string, facts host.Facts, line func(string),
) (history.Position, error) {
	none := history.Position{Seqno: -1}
	stopped, err := provenStopped(ctx, w, name, facts)
	if err != nil {
		return none, err
	}
	var last error = &transport.Error{Host: name, Kind: transport.NoTransport, Text: "the server type is not known"}
	for _, argv := range recoverArgs(facts) {
		out, err := w.Run(ctx, name, transport.Command{Argv: argv, Timeout: recoverTimeout, OnLine: line, Stopped: stopped})
		if transport.KindOf(err) == transport.Missing || facts.Flavour == model.FlavourPXC && transport.RefusedToRun(err) {
			last = err
			continue
		}
		if failed, ok := errors.AsType[*transport.Error](err); ok &&
			(failed.Kind == transport.Failed || failed.Kind == transport.Denied) {
			host.NewReader(ctx, w, name, facts).ExplainRecovery(failed, out)
		}
		if err != nil {
			return none, err
		}
		p, err := host.ParseRecovered(string(out.Stderr) + "\n" + string(out.Stdout))
		if err != nil {
			return none, &transport.Error{
				Host: name, Kind: transport.Failed, Command: quote.ShellLine(argv), Begun: true,
				Text: err.Error() + "; without wsrep_on in its option files, the server does not recover one",
			}
		}
		return p, nil
	}
	return none, last
}
