package cli

import (
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/galeratop/galeratop/ui/config"
)

// takeArgs returns a copy of the arguments after the program name and overwrites passwords in the originals, which are
// the memory that ps shows.
func takeArgs(argv []string) []string {
	args := make([]string, 0, len(argv))
	for _, a := range argv[min(1, len(argv)):] {
		args = append(args, strings.Clone(a))
	}
	for i, a := range args {
		isFlag := !slices.Contains(args[:i], "--")
		if at := passwordOffset(a); at > 0 && isFlag {
			overwrite(argv[i+1][at:])
		} else if config.MayHoldPassword(a) {
			overwrite(argv[i+1])
		}
	}
	return args
}

// passwordOffset returns where the password starts in arg, or 0 if there is none. As with the mysql client, a password
// is always attached to its flag.
func passwordOffset(arg string) int {
	if rest, ok := strings.CutPrefix(arg, "--password="); ok {
		return len(arg) - len(rest)
	}
	if strings.HasPrefix(arg, "-p") && len(arg) > 2 {
		return 2
	}
	return 0
}

// overwrite fills s with x in place. The strings of os.Args point into writable memory provided by the kernel.
func overwrite(s string) {
	if s == "" {
		return
	}
	b := unsafe.Slice(unsafe.StringData(s), len(s))
	for i := range b {
		b[i] = 'x'
	}
}

// expandPasswordFlag rewrites -pPASSWORD as --password=PASSWORD: pflag supports attached optional values only on long
// names. A bare -p gets a copy of the word after it, which may be meant as the password; see finishFlags.
func expandPasswordFlag(args []string) []string {
	out := slices.Clone(args)
	for i, a := range out {
		if a == "--" {
			break
		}
		if strings.HasPrefix(a, "-p") && len(a) > 2 {
			out[i] = "--password=" + a[2:]
		}
		bare := a == "-p" || a == "--password"
		if bare && i+1 < len(out) && !strings.HasPrefix(out[i+1], "-") {
			out[i] = "--password=" + askPassword + out[i+1]
		}
	}
	return out
}

// splitSSHFlag reads --ssh=HOST as --ssh HOST.
func splitSSHFlag(args []string) []string {
	for i, arg := range args {
		value, attached := strings.CutPrefix(arg, "--ssh=")
		if _, err := strconv.ParseBool(value); attached && err != nil {
			return slices.Replace(args, i, i+1, "--ssh", value)
		}
	}
	return args
}
