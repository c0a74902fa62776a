package trial

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// provider has the installed library judge its options. No list of names, types and ranges could follow its releases.
func (t *trial) provider(ctx context.Context) {
	options, fault := Parse(t.values[providerOptions])
	if fault != nil {
		t.Faults = append(t.Faults, *fault)
		return
	}
	options = Final(options)
	complaint, err := t.rehearse(ctx, options)
	if err == nil && complaint != "" {
		// The options are to blame only if the same start works without them.
		var without string
		if without, err = t.rehearse(ctx, nil); without != "" {
			t.badLibrary(without)
			return
		}
	}
	if err != nil {
		t.NotTried = err.Error()
		return
	}
	t.Loads = true
	if complaint != "" && t.account.unknown != "" && strings.Contains(strings.ToLower(complaint), "ssl") {
		t.NotTried = "the certificates may be readable by the server only: " + t.account.unknown
		return
	}
	t.ProviderTried = true
	if complaint != "" {
		t.blame(ctx, options, complaint)
	}
}

// badLibrary takes the complaint of a start without options.
func (t *trial) badLibrary(complaint string) {
	t.NotTried = "the library does not start here even without them: " + complaint
	if strings.Contains(complaint, "wsrep_load()") && t.account.unknown == "" {
		t.Faults = append(t.Faults, Fault{
			Option: "wsrep_provider", Text: "wsrep_provider " + t.values["wsrep_provider"] + " cannot be loaded: " + complaint,
			Cure: "Correct wsrep_provider: it names the file libgalera_smm.so of the galera package.",
		})
	}
}

// blame narrows the options down to those that the complaint needs. Galera often quotes only the value.
func (t *trial) blame(ctx context.Context, options []Option, complaint string) {
	for step := (len(options) + 1) / 2; step > 0; step /= 2 {
		for i := 0; i < len(options) && len(options) > 1; {
			fewer := slices.Delete(slices.Clone(options), i, min(i+step, len(options)))
			if again, _ := t.rehearse(ctx, fewer); again == complaint {
				options = fewer
			} else {
				i += step
			}
		}
	}
	fault := Fault{
		Option: providerOptions, Text: "Galera rejects " + join(options) + " in " + providerOptions + ": " + complaint,
		Cure: "Correct " + providerOptions + ": sizes are written like 512M or 2G, durations like PT30S, and files must be readable by " +
			t.account.name + ".",
	}
	if len(options) == 1 {
		fault.Option = options[0].Name
	}
	t.Faults = append(t.Faults, fault)
}

const rehearsalLimit = 10 * time.Second

// rehearse loads the provider into a server that reads no option file and has an empty temporary directory, and lets it
// open a group of its own, with a random name, on a free port of the loopback address. The server is killed as soon as
// that has worked; it has no storage engine, and so could not go on anyway. The complaint is "" if it worked.
func (t *trial) rehearse(ctx context.Context, options []Option) (complaint string, err error) {
	// The servers of other flavours add options of their own, which this start would lack.
	server, err := exec.LookPath("mariadbd")
	if err != nil {
		return "", errors.New("only MariaDB's server, mariadbd, can be asked")
	}
	if t.account.credential == nil && os.Geteuid() == 0 {
		return "", errors.New("the library is not loaded as root")
	}
	dir, err := os.MkdirTemp("", "galeratop-trial-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if c := t.account.credential; c != nil {
		if err := os.Chown(dir, int(c.Uid), int(c.Gid)); err != nil {
			return "", err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, rehearsalLimit)
	defer cancel()
	cmd := t.account.command(ctx, server, "--no-defaults", "--datadir="+dir, "--tmpdir="+dir, "--socket="+dir+"/socket",
		"--skip-networking", "--skip-innodb", "--default-storage-engine=none", "--binlog-format=ROW", "--wsrep-on",
		"--wsrep-provider="+t.values["wsrep_provider"], "--wsrep-cluster-name="+rand.Text(), "--wsrep-cluster-address=gcomm://",
		"--wsrep-node-address=127.0.0.1", "--wsrep-provider-options="+join(t.confine(options)))
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "NOTIFY_SOCKET=") })
	log, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return "", err
	}
	complaint, err = readOutcome(bufio.NewScanner(log))
	cancel()
	_ = cmd.Wait() // it was killed
	return strings.ReplaceAll(complaint, dir, "DATADIR"), err
}

var sourcePlace = regexp.MustCompile(`^\S+\.[ch](pp)?:\w+\(\):\d+: `)

// readOutcome reads the server's log up to the opened group, or to its end. The complaint is the first error.
func readOutcome(log *bufio.Scanner) (complaint string, err error) {
	for log.Scan() {
		if strings.Contains(log.Text(), "WSREP: Opened channel") {
			return "", nil
		}
		if _, said, ok := strings.Cut(log.Text(), "[ERROR] "); ok && complaint == "" {
			complaint = model.Printable(sourcePlace.ReplaceAllString(strings.TrimPrefix(said, "WSREP: "), ""), 300)
		}
	}
	if complaint == "" {
		return "", errors.New("a trial start of the library ended without an answer")
	}
	return complaint, nil
}

// outward are the options that lead to the node's real files or to other hosts.
var outward = []string{"base_dir", "base_host", "gcache.dir", "gcache.name", "gmcast.group", "gmcast.mcast_addr", "gmcast.peer_addr"}

// validSize is what Galera takes for an integer (gu_str2ll).
var validSize = regexp.MustCompile(`^\+?(0[xX][0-9a-fA-F]+|[0-9]+)[kKmMgGtT]?$`)

// confine keeps a rehearsal small, in its directory and on the loopback address. What is malformed stays so.
func (t *trial) confine(options []Option) []Option {
	out := make([]Option, 0, 2+len(options))
	out = append(out, Option{"gcache.size", "1M"}, Option{"gmcast.listen_addr", onLoopback("tcp://")})
	for _, o := range options {
		how, isPath := settings.ProviderPaths[o.Name]
		switch {
		case slices.Contains(outward, o.Name), o.Name == "gcache.size" && validSize.MatchString(o.Value):
			continue
		case o.Name == "gmcast.listen_addr":
			o.Value = onLoopback(o.Value)
		case isPath && how == settings.ReadsFile:
			o.Value = t.absolute(o.Value)
		}
		out = append(out, o)
	}
	return out
}

var listenForm = regexp.MustCompile(`^(\w+://)?(?:\[[^\]]*\]|[^:/?]*)(?::([^/?]*))?`)

// onLoopback moves gmcast.listen_addr to a free port of the loopback address. It keeps the scheme, and a port that is none.
func onLoopback(address string) string {
	parts := listenForm.FindStringSubmatch(address) // everything in it is optional
	scheme, port := parts[1], parts[2]
	if _, err := strconv.ParseUint(port, 10, 16); err == nil || port == "" || strings.Contains(port, ":") {
		port = "0"
	}
	return scheme + "127.0.0.1:" + port
}
