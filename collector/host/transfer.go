package host

import (
	"context"
	"crypto/sha1"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Transfer is what the scripts of a state transfer find on a host.
type Transfer struct {
	// Options holds those of transferOptions that are set, and the variables of the provider plugin.
	Options map[string]string
	User    string // of wsrep_sst_auth; its password is not kept
	Keyring bool
	// HashStart is the first 16 bits of that password's mysql_native_password hash, as in "*6BB4"; "" without one.
	HashStart string
	// Programs names the files in the directories where the scripts look for programs.
	Programs Part[[]string]
	// TLS has the options of encryption as MariaDB's scripts find them, and Files what is at the paths in them.
	TLS   map[string]string
	Files map[string]TLSFile
}

var transferOptions = append([]string{
	"basedir", "bind_address", "compressor", "decompressor", "streamfmt", "transferfmt", "wsrep_sst_receive_address",
}, tlsOptions...)

// ProgramDirs are the directories that the scripts add to their PATH.
var ProgramDirs = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

// ReadTransfer reads a host. dirs are further places of programs.
func ReadTransfer(ctx context.Context, w transport.Transport, name string, facts Facts, dirs ...string) Part[Transfer] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	server := "mysqld"
	if facts.Flavour == model.FlavourMariaDB {
		server = "--mysqld" // all groups that the server reads
	}
	argv := []string{"my_print_defaults", "{defaults}", server, "sst", "xtrabackup", "mariabackup"}
	text, err := r.run(WithDefaults(argv, &facts)...)
	if err != nil {
		return unknownErr[Transfer](err)
	}
	t := parseTransfer(text)
	if facts.Flavour == model.FlavourMariaDB {
		r.addTLS(&t)
	}
	if base := cleanPath(t.Options["basedir"]); base != "" {
		dirs = append(slices.Clip(dirs), path.Join(base, "bin"))
	}
	dirs = slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool { return cleanPath(dir) == "" || slices.Contains(ProgramDirs, dir) })
	t.Programs = r.programs(slices.Concat(ProgramDirs, dirs))
	return known(t)
}

func parseTransfer(text string) Transfer {
	t := Transfer{Options: map[string]string{}}
	eachOption(text, func(name, value string) {
		switch {
		case name == "wsrep_sst_auth":
			if user, password, found := strings.Cut(value, ":"); found {
				t.User, t.HashStart = model.Printable(user, lineLimit), hashStart(password)
			}
		case strings.HasPrefix(name, "keyring_"), name == "early_plugin_load" && strings.Contains(value, "keyring"):
			t.Keyring = true
		case slices.Contains(transferOptions, name):
			t.Options[name] = model.Printable(strings.TrimSpace(value), lineLimit)
		}
	})
	return t
}

func hashStart(password string) string {
	if password == "" {
		return ""
	}
	once := sha1.Sum([]byte(password))
	twice := sha1.Sum(once[:])
	return fmt.Sprintf("*%X", twice[:2])
}

// programs lists directories. If the scripts themselves are not among them, the server has a PATH of its own, and the
// absence of a program would prove nothing.
func (r *Reader) programs(dirs []string) Part[[]string] {
	text, err := r.runPartly(append([]string{"ls", "-1"}, dirs...)...)
	if err != nil {
		return unknownErr[[]string](err)
	}
	names := strings.Split(text, "\n")
	if !slices.Contains(names, "wsrep_sst_common") {
		return unknown[[]string]("the SST scripts are not in the usual directories")
	}
	return known(names)
}

// ReadDisk reads the file system of the data directory.
func ReadDisk(ctx context.Context, w transport.Transport, name string, facts Facts) Part[Disk] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	return r.disk(r.dataDir(r.options()))
}
