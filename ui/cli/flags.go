package cli

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/ui/config"
)

// askPassword is what a bare -p means.
const askPassword = "\x00ask"

// connectionKey is the annotation of the flags that the help lists after a command's own.
const connectionKey = "connection"

// connectFlags adds the flags that say where and how to connect, named as the
// mysql client names them.
func connectFlags(fs *pflag.FlagSet, f *config.Flags) { connectFlagsWith(fs, f, "defaults-file") }

// connectFlagsWith is connectFlags with --defaults-file renamed, for commands where that flag means the server's file.
func connectFlagsWith(all *pflag.FlagSet, f *config.Flags, defaultsFile string) {
	fs := pflag.NewFlagSet(connectionKey, pflag.ContinueOnError)
	fs.SortFlags = false
	fs.StringVarP(&f.Host, "host", "h", "", "host, list or URL; more may follow as arguments")
	fs.IntVarP(&f.Port, "port", "P", 0, "port (default 3306)")
	fs.StringVarP(&f.User, "user", "u", "", "account (default: option files, then the login name)")
	fs.StringVarP(&f.Password, "password", "p", "", "password; prompts if no value is given")
	fs.Lookup("password").NoOptDefVal = askPassword
	fs.StringVarP(&f.Socket, "socket", "S", "", "connect through this Unix socket file")
	fs.StringVar(&f.Protocol, "protocol", "", "how to connect: TCP or SOCKET")
	fs.BoolVar(&f.SSH, "ssh", false, "use your own ssh and sudo; one [USER@]HOST is enough")
	fs.StringVar(&f.Via, "via", "", "go through this ssh bastion: [USER@]HOST[:PORT]")
	fs.StringVar(&f.Kube, "kube", "", "Kubernetes resource or StatefulSet: NAMESPACE/NAME")
	fs.StringVar(&f.Context, "context", "", "kubectl's context for --kube (default: the current one)")
	fs.StringVar(&f.DefaultsFile, defaultsFile, "", "read options from this file only")
	fs.StringVar(&f.DefaultsExtraFile, "defaults-extra-file", "", "read this option file after the global ones")
	fs.StringVar(&f.GroupSuffix, "defaults-group-suffix", "", "also read option groups with this suffix")
	fs.BoolVar(&f.NoDefaults, "no-defaults", false, "read no option files")
	fs.StringVar(&f.LoginPath, "login-path", "", "read this group of ~/.mylogin.cnf")
	fs.StringVar(&f.SSLMode, "ssl-mode", "", "encryption: DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY")
	switchFlags(fs, "ssl", &f.SSL, &f.SkipSSL, "same as --ssl-mode=REQUIRED", "same as --ssl-mode=DISABLED")
	switchFlags(fs, "ssl-verify-server-cert", &f.SSLVerifyServerCert, &f.SkipSSLVerifyServerCert,
		"same as --ssl-mode=VERIFY_IDENTITY", "undo ssl-verify-server-cert of an option file")
	fs.StringVar(&f.SSLCA, "ssl-ca", "", "trusted certificate authorities, a PEM file")
	fs.StringVar(&f.SSLCert, "ssl-cert", "", "client certificate, a PEM file")
	fs.StringVar(&f.SSLKey, "ssl-key", "", "key of the client certificate, a PEM file")
	fs.StringVar(&f.ConfigFile, "config", "", "configuration file (default: see galeratop config path)")
	fs.VisitAll(func(flag *pflag.Flag) { flag.Annotations = ofConnection })
	all.SortFlags = false
	all.AddFlagSet(fs)
}

// ofConnection marks hundreds of flags. They share it, so none of them may be put into a group of cobra's.
var ofConnection = map[string][]string{connectionKey: nil}

// switchFlags adds a switch as the mariadb client spells it: --NAME, --NAME=0, --skip-NAME, --disable-NAME. The last wins.
func switchFlags(fs *pflag.FlagSet, name string, on, off *bool, onHelp, offHelp string) {
	add := func(flag, help string, set, unset *bool) {
		fs.VarPF(switchValue{set, unset}, flag, "", help).NoOptDefVal = "true"
	}
	add(name, onHelp, on, off)
	add("skip-"+name, offHelp, off, on)
	add("disable-"+name, offHelp, off, on)
	fs.Lookup("disable-" + name).Hidden = true
}

// switchValue is a boolean flag that also clears its opposite.
type switchValue struct{ value, opposite *bool }

// Set implements pflag.Value.
func (v switchValue) Set(text string) error {
	on, err := strconv.ParseBool(strings.NewReplacer("on", "1", "off", "0").Replace(strings.ToLower(text)))
	if err != nil {
		return errors.New("use 1, 0, on, off, true or false")
	}
	*v.value, *v.opposite = on, !on
	return nil
}

// String implements pflag.Value.
func (v switchValue) String() string { return strconv.FormatBool(*v.value) }

// Type implements pflag.Value.
func (v switchValue) Type() string { return "bool" }

// screenFlags adds the console's display flags.
func screenFlags(fs *pflag.FlagSet, f *config.Flags) {
	refreshFlag(fs, f)
	fs.StringVar(&f.Theme, "theme", "", "auto, dark, light, colourblind, another theme, or a file")
	fs.BoolVar(&f.NoColor, "no-color", false, "use no colours (also: NO_COLOR)")
	fs.BoolVar(&f.ASCII, "ascii", false, "draw with ASCII only")
	fs.BoolVar(&f.Bell, "bell", false, "ring the bell and notify when the verdict gets worse")
	fs.BoolVar(&f.ReadOnly, "read-only", false, "disable everything that changes a server")
	privacyFlag(fs, f)
}

func refreshFlag(fs *pflag.FlagSet, f *config.Flags) {
	fs.DurationVar(&f.Refresh, "refresh", 0, "interval between samples, 200ms to 60s")
	fs.Lookup("refresh").DefValue = "1s" // unless configured otherwise
}

// privacyFlag adds the flag of all commands that show or write statements.
func privacyFlag(fs *pflag.FlagSet, f *config.Flags) {
	fs.BoolVar(&f.Privacy, "privacy", false, "hide literals in statements, and client users and hosts")
}

// finishFlags stores the positional arguments and distinguishes a bare -p from a given password.
func finishFlags(fs *pflag.FlagSet, f *config.Flags, args []string) {
	f.Args = args
	if fs.Changed("password") {
		next, bare := strings.CutPrefix(f.Password, askPassword)
		if bare && slices.Contains(args, next) {
			f.AfterPassword = next
		}
		f.PasswordAsk = bare
		f.PasswordSet = !f.PasswordAsk
		if f.PasswordAsk {
			f.Password = ""
		}
	}
}

// startTimeout bounds the wait for the first answer.
const startTimeout = 6 * time.Second
