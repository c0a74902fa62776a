package trial

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

func (t *trial) paths(ctx context.Context) {
	t.dataFiles(ctx)
	if _, mariadb := t.values["wsrep_on"]; !mariadb && t.values["ssl_cert"] != "" {
		const text = "the files of ssl_ca, ssl_cert and ssl_key: only MariaDB is known to exit without them"
		t.Unchecked = append(t.Unchecked, text)
	}
	for _, p := range settings.ServerPaths(t.values) {
		t.path(ctx, p.Option, p.Value, p.Use)
	}
	text := t.values["wsrep_provider_options"]
	options, _ := Parse(text)
	for _, o := range Final(options) {
		how, isPath := settings.ProviderPaths[o.Name]
		switch {
		case !isPath:
		case how == settings.ReadsFile && switchedOff(text, "socket.ssl"):
			t.unusedKey(ctx, o)
		case how != settings.ReadsFile || !t.ProviderTried: // or the library has read the certificates
			t.path(ctx, o.Name, o.Value, how)
		}
	}
}

// unusedKey checks a key although TLS is switched off: the library loads without it, and crashes when the node joins.
func (t *trial) unusedKey(ctx context.Context, o Option) {
	before := len(t.Faults)
	if o.Name == "socket.ssl_key" {
		t.path(ctx, o.Name, o.Value, settings.ReadsFile)
	}
	if len(t.Faults) > before {
		t.Faults[before].OnlyJoining = true
	}
}

// cacheRoom checks that the gcache fits: Galera allocates all of it at the start.
func (t *trial) cacheRoom(disk host.Part[host.Disk]) {
	options := model.ProviderOptions(t.values[providerOptions])
	size := settings.ParseSize(options["gcache.size"])
	elsewhere := cmp.Or(options["gcache.dir"], options["gcache.name"], options["base_dir"], t.absolute(t.values["wsrep_data_home_dir"])) != ""
	if !size.Known {
		return
	}
	if elsewhere || !disk.Known() {
		t.Unchecked = append(t.Unchecked, "whether gcache.size fits on its disk")
		return
	}
	room := disk.Value.Free
	if info, err := os.Stat(filepath.Join(t.dataDir, "galera.cache")); err == nil {
		room += info.Size()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return
	}
	if size.V > room {
		t.Faults = append(t.Faults, Fault{
			Option: "gcache.size", Text: "gcache.size is " + humanize.Bytes(size.V) + ", and its file system has room for " + humanize.Bytes(room),
			Cure: "Lower gcache.size, or make room on the file system of " + t.dataDir + ".",
		})
	}
}

func switchedOff(providerOptions, name string) bool {
	value, _ := model.ProviderOption(providerOptions, name)
	on, known := model.ParseBool(value)
	return known && !on
}

func (t *trial) path(ctx context.Context, option, value string, how settings.PathUse) {
	path, need := how.Needs(t.absolute(value)), write
	switch {
	case path == "", how == settings.CreatesFile && strings.HasPrefix(value, "@"): // an abstract socket
		return
	case how == settings.ReadsFile:
		need = read
	case path == t.dataDir:
		return
	}
	if why := t.account.obstacle(ctx, path, need); why != "" {
		t.Faults = append(t.Faults, Fault{
			Option: option, Text: option + " needs " + path + ", which " + why,
			Cure: "Correct " + option + ", or make " + path + " available to " + t.account.name + ".",
		})
	}
}

// The files in the data directory that every start opens for writing.
var (
	providerFiles = []string{"grastate.dat", "galera.cache"}
	engineFiles   = regexp.MustCompile(`^(ibdata\d+|ib_logfile0|undo\d+|aria_log_control|mysql\.ibd)$`)
)

// dataFiles finds what a restore or an edit as root has left behind.
func (t *trial) dataFiles(ctx context.Context) {
	if t.dataDir == "" {
		return
	}
	cure := "Give the data directory to the server's user: " + quote.ShellLine([]string{"chown", "-R", t.account.name + ":", t.dataDir})
	if why := t.account.obstacle(ctx, t.dataDir, write); why != "" {
		cure = "Correct datadir, or make " + t.dataDir + " and give it to " + t.account.name + "."
		t.Faults = append(t.Faults, Fault{Option: "datadir", Text: "its datadir " + t.dataDir + " " + why, Cure: cure})
		return
	}
	entries, _ := os.ReadDir(t.dataDir) // the state of the node says so if it is unreadable
	for _, entry := range entries {
		engine := engineFiles.MatchString(entry.Name())
		if !engine && !slices.Contains(providerFiles, entry.Name()) {
			continue
		}
		path := filepath.Join(t.dataDir, entry.Name())
		if why := t.account.obstacle(ctx, path, write); why != "" {
			t.Faults = append(t.Faults, Fault{Option: entry.Name(), Text: path + " " + why, Cure: cure, OnlyKept: engine})
		}
	}
}

const scriptPrefix = "wsrep_sst_"

// transferScript looks for the script of wsrep_sst_method, which a joiner runs even for an IST.
func (t *trial) transferScript() {
	method, set := t.values["wsrep_sst_method"]
	if !set || slices.Contains([]string{"skip", "mysqldump", "ist_only"}, method) {
		return
	}
	var methods []string
	dirs := append(filepath.SplitList(os.Getenv("PATH")), "/usr/bin", "/usr/local/bin", filepath.Join(t.values["basedir"], "bin"))
	for _, dir := range dirs {
		scripts, _ := filepath.Glob(filepath.Join(dir, scriptPrefix+"*"))
		for _, script := range scripts {
			methods = append(methods, strings.TrimPrefix(filepath.Base(script), scriptPrefix))
		}
	}
	slices.Sort(methods)
	methods = slices.DeleteFunc(slices.Compact(methods), func(m string) bool { return m == "common" })
	switch {
	case len(methods) == 0:
		t.Unchecked = append(t.Unchecked, "wsrep_sst_method: no script named "+scriptPrefix+"* was found on the PATH")
	case !slices.Contains(methods, method):
		t.Faults = append(t.Faults, Fault{
			Option: "wsrep_sst_method", OnlyJoining: true,
			Text: "wsrep_sst_method is \"" + method + "\", and there is no script " + scriptPrefix + method + ", which even an IST needs",
			Cure: "Set wsrep_sst_method to one that is installed: " + strings.Join(methods, ", ") + ".",
		})
	}
}
