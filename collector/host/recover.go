package host

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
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
	argv:  []string{"mysqld", "{defaults}", "--user={user}", "--wsrep-recover", "--log-error-verbosity=3", "--disable-log-error"},
	files: true,
}

// RecoverLines returns the command lines that Recover tries, in order.
func RecoverLines(facts Facts) []string {
	all := recoverArgs(facts)
	out := make([]string, len(all))
	for i, argv := range all {
		out[i] = Line(argv)
	}
	return out
}

// recoverArgs returns the recovery commands usable for the node.
func recoverArgs(facts Facts) [][]string {
	var out [][]string
	for _, r := range recoveries[facts.Flavour] {
		if facts.contained { // no script passes on the container's arguments, and its helper has no network
			if !slices.Contains(r.argv, "--wsrep-recover") {
				continue
			}
			r.argv = append(slices.Insert(slices.Clone(r.argv), 2, "{arguments}"), "--skip-networking",
				"--socket=/tmp/recovery.sock", "--pid-file=/tmp/recovery.pid") // it is the entrypoint that prepares /run
		}
		named := facts.DefaultsFile + facts.GroupSuffix
		if named != "" && (!r.files || r.evaluates && !plainWord(named)) {
			continue
		}
		argv := withDefaults(r.argv, &facts)
		for i, word := range argv {
			if word == "--user={user}" {
				argv[i] = "--user=" + facts.account()
			}
		}
		out = append(out, argv)
	}
	return out
}

// Recover reads a node's position from InnoDB by running the server with --wsrep-recover, streaming output to line. It
// fails unless the server is proven stopped.
func Recover(ctx context.Context, w Transport, name string, facts Facts, line func(string)) (Position, error) {
	none := Position{Seqno: -1}
	stopped, err := provenStopped(ctx, w, name, facts)
	if err != nil {
		return none, err
	}
	var last error = &Error{Host: name, Kind: NoTransport, Text: "the server type is not known"}
	for _, argv := range recoverArgs(facts) {
		out, err := w.Run(ctx, name, Command{Argv: argv, Timeout: recoverTimeout, OnLine: line, stopped: stopped})
		if kindOf(err) == Missing || facts.Flavour == model.FlavourPXC && refusedToRun(err) {
			last = err
			continue
		}
		if failed, ok := errors.AsType[*Error](err); ok && (failed.Kind == Failed || failed.Kind == Denied) {
			NewReader(ctx, w, name, facts).ExplainRecovery(failed, out)
		}
		if err != nil {
			return none, err
		}
		p, err := ParseRecovered(string(out.Stderr) + "\n" + string(out.Stdout))
		if err != nil {
			return none, &Error{Host: name, Kind: Failed, Command: Line(argv), Begun: true, Text: err.Error() + "; without wsrep_on in its option files, the server does not recover one"}
		}
		return p, nil
	}
	return none, last
}
