package transport

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/model/access"
)

// Kind is what went wrong with a command.
type Kind string

// The kinds of errors.
const (
	NoTransport      Kind = "no way"   // host_command is not set
	BadName          Kind = "bad name" // a host or an argument that cannot be passed on safely
	Missing          Kind = "missing"  // the program does not exist, locally or remotely
	Unreachable      Kind = "reach"    // the host cannot be reached, or refuses the login
	Denied           Kind = "denied"   // the login worked, but the command was refused
	Failed           Kind = "failed"   // the command ran and reported failure
	TimeOut          Kind = "timeout"  // it did not end in time
	ContainerStopped Kind = "asleep"   // the container exists but is not running
	Broken           Kind = "broken"   // the server cannot read its data
	StartBlocked     Kind = "hinders"  // something keeps the server from starting: see Cause
)

// Error describes a failure on one host in a single line.
type Error struct {
	Host    string
	Kind    Kind
	Code    string // identifies the safety check that failed, or why there is no access: "server-running"
	Command string // as a user would type it; may be empty
	Exit    int    // the exit code of Failed
	Limit   time.Duration
	Text    string // the last line that the command printed, or what is wrong
	Cause   Cause  // for StartBlocked
	// MayStillRun means the command could not be terminated.
	MayStillRun bool
	// Begun means the command may have run, partly or fully.
	Begun bool

	suspended bool // for ContainerStopped: the container is paused or about to restart
	inner     bool // as in failure
	silent    bool // for Unreachable: nothing answers at the host's address
}

// IsUnreachable reports whether err means the host is not responding, so other commands will fail too.
func IsUnreachable(err error) bool { return KindOf(err) == Unreachable || KindOf(err) == TimeOut }

// IsSuspended reports whether a container runs no commands because it is paused or about to restart, which is not
// stopped.
func IsSuspended(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.suspended
}

func (e *Error) Error() string {
	where := e.Host
	if where == "" {
		where = "this host"
	}
	tail := ""
	if e.Text != "" {
		tail = ": " + e.Text
	}
	switch e.Kind {
	case NoTransport:
		if e.Text != "" {
			return e.Text
		}
		return "no command can be run on " + where + ": " + access.UseSSH
	case BadName:
		return "nothing was run on " + where + tail
	case Missing:
		if e.Command == "" {
			return "nothing was run on " + where + tail
		}
		return e.Command + " does not exist on " + where + tail
	case Unreachable:
		if e.Begun {
			return "the connection to " + where + " was lost while running " + e.Command + ", which may continue there" + tail
		}
		return where + " cannot be reached to run " + e.Command + tail
	case ContainerStopped:
		return "the container " + where + " is not running, so it cannot run " + e.Command + tail
	case Denied:
		return where + " refuses to run " + e.Command + tail
	case TimeOut:
		end := "was killed"
		if e.MayStillRun {
			end = "may still be running there"
		}
		return fmt.Sprintf("%s on %s did not finish within %s and %s%s", e.Command, where, e.Limit, end, tail)
	}
	if e.Exit == 0 { // its result was checked
		return fmt.Sprintf("%s on %s failed%s", e.Command, where, tail)
	}
	return fmt.Sprintf("%s on %s failed with exit code %d%s", e.Command, where, e.Exit, tail)
}

// A sign is a fragment of output that identifies a failure.
type sign struct {
	text string // in lower case
	kind Kind   // "" for the list's default
	hint string // what to do
	ran  bool   // printed by the command itself, so it may have had an effect

	suspended bool // as in Error
}

// reachSigns are ssh's connection errors. The first match wins.
var reachSigns = []sign{
	{text: "remote host identification has changed", hint: "find out why the host's key has changed; until then, you cannot know who answers there"},
	{text: "host key verification failed", hint: "log in once by hand with ssh and compare the host's key"},
	{text: "permission denied (", hint: "none of your keys is accepted: ssh-add, or IdentityFile in ~/.ssh/config"},
	{text: "could not resolve hostname"},
	{text: "name or service not known"},
	{text: "connect to host"},
	{text: "no route to host"},
	{text: "connection refused"},
	{text: "kex_exchange_identification"},
	{text: "banner exchange"},
	{text: "too many authentication failures", hint: "set IdentitiesOnly and IdentityFile in ~/.ssh/config"},
	{text: "bad configuration option", hint: "correct ~/.ssh/config"},
}

// silenceSigns are those among them that take their time.
var silenceSigns = []sign{{text: "timed out"}, {text: "no route to host"}}

// containerSigns are the connection errors of container runtimes, which have no exit code for them.
var containerSigns = []sign{
	{text: "executable file not found in", kind: Missing},
	{text: "` not found in $path", kind: Missing}, // crun
	{text: "no such container", hint: "check its name with ps -a; root and each user have containers of their own"},
	{text: "permission denied while trying to connect to the docker", hint: "join the group docker, or put sudo -n into host_command"},
	{text: "cannot connect to the docker daemon"},
	{text: "failed to connect to the docker api"},
	{text: "error during connect"},
	{text: "cannot connect to podman"},
	{text: "unable to connect to podman"},
	{text: "is not running", kind: ContainerStopped},
	{text: "is paused, unpause the container", kind: ContainerStopped, suspended: true},
	{text: "is restarting, wait", kind: ContainerStopped, suspended: true},
	{text: "cannot exec in a stopped", kind: ContainerStopped},
	{text: "can only create exec sessions on running containers", kind: ContainerStopped},
	{text: "can only be used on running containers", kind: ContainerStopped},
	{text: "error from server"},
	{text: "unable to upgrade connection"},
	{text: "the connection to the server"},
	{text: "container not found"},
}

// deniedSigns are what sudo, polkit and kernels print when they refuse.
var deniedSigns = []sign{
	{text: "a password is required", hint: "allow it in sudoers with NOPASSWD, or use --ssh at a terminal"},
	{text: "is not in the sudoers file"},
	{text: "may not run sudo"},
	{text: "is not allowed to execute", hint: "allow exactly this command in sudoers"},
	{text: "interactive authentication required", hint: "put sudo -n at the end of host_command"},
	{text: "access denied", ran: true},
	{text: "must be run from a terminal"},
	{text: sudoers.NoTTY, hint: sudoers.NoTTYCure},
	{text: "permission denied", ran: true},
	{text: "operation not permitted", ran: true},
}

// sudoSpeaks matches a message of sudo, sudo-rs or doas, which all exit with 1 whatever is wrong. After one that
// sudoWarns matches, the command still runs.
var (
	sudoSpeaks = regexp.MustCompile(`(?m)^(sudo|sudo-rs|doas): .*`)
	sudoWarns  = regexp.MustCompile(
		`unable to (resolve host|send audit|open (audit|log))|setrlimit|sudoers.*(world|owned)`)
)

// sudoRefusal returns the words with which sudo has not run a command, or "".
func sudoRefusal(stderr string) string {
	return strings.Join(slices.DeleteFunc(sudoSpeaks.FindAllString(stderr, -1), sudoWarns.MatchString), "; ")
}

// missingSigns are what shells and runtimes print about a program that is not there.
var missingSigns = []sign{{text: "not found"}, {text: "no such file or directory"}}

func findSign(text string, signs []sign) (sign, bool) {
	text = strings.ToLower(text)
	for _, s := range signs {
		if strings.Contains(text, s.text) {
			return s, true
		}
	}
	return sign{}, false
}

// KindOf returns the Kind of an *Error, and "" for other errors.
func KindOf(err error) Kind {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Kind
	}
	return ""
}

// RefusedToRun reports whether a command was not admitted, as by sudoers that name another one.
func RefusedToRun(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Kind == Denied && !e.Begun
}

// Cause classifies a server's startup error: one of the IDs in docs/reference/causes.md.
type Cause string
