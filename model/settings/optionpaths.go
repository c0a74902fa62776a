package settings

import (
	"path"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// This file knows the files and directories in a server's options without which it does not start.

// PathUse is what the server does with a path.
type PathUse int

// The uses.
const (
	ReadsFile PathUse = iota
	WritesIn
	CreatesFile
)

// serverPaths are the server's options that end a start if their path cannot be used.
var serverPaths = []struct {
	option string
	use    PathUse
}{
	{"tmpdir", WritesIn},
	{"innodb_data_home_dir", WritesIn},
	{"innodb_log_group_home_dir", WritesIn},
	{"wsrep_data_home_dir", WritesIn},
	{"socket", CreatesFile},
	{"pid_file", CreatesFile},
	{"log_bin", CreatesFile},
	{"log_bin_index", CreatesFile},
	{"init_file", ReadsFile},
	{"ssl_ca", ReadsFile},
	{"ssl_cert", ReadsFile},
	{"ssl_key", ReadsFile},
}

// ProviderPaths are the same for the provider.
var ProviderPaths = map[string]PathUse{
	"base_dir": WritesIn, "gcache.dir": WritesIn, "gcache.name": CreatesFile,
	"socket.ssl_ca": ReadsFile, "socket.ssl_cert": ReadsFile, "socket.ssl_key": ReadsFile,
	"socket.ssl_password_file": ReadsFile,
}

// Path is the value of one such option.
type Path struct {
	Option, Value string
	Use           PathUse
}

// ServerPaths returns those among the server's own options.
func ServerPaths(values map[string]string) (all []Path) {
	tls, _ := model.ParseBool(values["ssl"])
	_, mariadb := values["wsrep_on"] // MySQL makes missing certificates, or goes on without TLS
	for _, p := range serverPaths {
		value := values[p.option]
		if p.option == "tmpdir" {
			value, _, _ = strings.Cut(value, ":") // the start uses the first
		}
		if !strings.HasPrefix(p.option, "ssl_") || (tls && mariadb) {
			all = append(all, Path{p.option, value, p.use})
		}
	}
	return all
}

// KeyPaths returns the files of encryption at rest. Without them, the start fails or encrypted tables cannot be opened.
func KeyPaths(values map[string]string) []Path {
	const keys, password = "file_key_management_filename", "file_key_management_filekey" //nolint:gosec // names
	all := []Path{{keys, values[keys], ReadsFile}}
	if file, found := strings.CutPrefix(values[password], "FILE:"); found {
		all = append(all, Path{password, file, ReadsFile})
	}
	return all
}

// Needs returns what must exist before a start, for an absolute path; "" if nothing must.
func (u PathUse) Needs(file string) string {
	if u == CreatesFile {
		file = path.Dir(file)
	}
	// Service units make their directories there at each start.
	volatile := strings.HasPrefix(file, "/run/") || strings.HasPrefix(file, "/var/run/")
	if !path.IsAbs(file) || (volatile && u != ReadsFile) {
		return ""
	}
	return file
}
