package trial

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/galeratop/galeratop/collector/host"
)

// Fault is something on which the server exits.
type Fault struct {
	Option string // the option to blame, or the file
	Text   string // what is wrong; it names Option
	Cure   string
	// OnlyJoining means that a bootstrap is not affected, and OnlyKept that a full copy replaces the culprit.
	OnlyJoining, OnlyKept bool
}

// Result is what a trial found.
type Result struct {
	Faults []Fault
	// ProviderTried means that the installed library has judged wsrep_provider_options. If not, NotTried says why.
	ProviderTried bool
	NotTried      string
	// Loads means that the library could be loaded.
	Loads     bool
	Unchecked []string // what else could not be checked, one sentence each
}

// Run tries the options that host.ReadEffective returned for the node on this host. It takes a fraction of a second.
func Run(ctx context.Context, values map[string]string, state *host.State) *Result {
	t := &trial{values: values, written: state.Options.Value.Values, dataDir: state.DataDir.Value.Path}
	t.account = findAccount(cmp.Or(t.written["user"], state.Unit.Value.User), t.dataDir)
	if t.account.unknown != "" {
		t.Unchecked = append(t.Unchecked, "whether the server may use its files: "+t.account.unknown)
	}
	t.provider(ctx)
	t.paths(ctx)
	t.cacheRoom(state.Disk)
	t.transferScript()
	return &t.Result
}

type trial struct {
	Result
	values  map[string]string // as the server resolves them
	written map[string]string // as the files have them
	dataDir string            // "" if unknown
	account account
}

// absolute resolves a path as the server does, which works in its data directory. It returns "" if that is not possible.
func (t *trial) absolute(path string) string {
	switch {
	case path == "", host.IsNoDataDir(path):
		return ""
	case filepath.IsAbs(path):
		return path
	case t.dataDir == "":
		return ""
	}
	return filepath.Join(t.dataDir, path)
}
