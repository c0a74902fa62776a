package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// ReadActivity returns which processes work on a node's data.
func ReadActivity(ctx context.Context, w transport.Transport, name string, facts Facts) (model.Activity, error) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	if c, err := r.container(); err != nil || (c != nil && c.Status != container.Running) {
		return model.Activity{}, err
	}
	dir := known(DataDir{Path: cleanPath(facts.DataDir)})
	if dir.Value.Path == "" {
		dir = r.dataDir(r.options())
	}
	list, err := r.processList()
	if err != nil {
		return model.Activity{}, err
	}
	found, servers, _ := r.classify(list, dir)
	a := transferActivity(list, found.Scripts)
	a.DataDir = dir.Value.Path
	if a.Phase != "" {
		return a, nil
	}
	if found.Copier != (Holder{}) {
		a.Phase, a.PIDs = model.CopyingData, pidsOf(list, func(p process) bool { return p.copies })
		return a, nil
	}
	switch server := r.identifyServer(found, servers, dir); {
	case !server.Known():
		return a, errors.New(server.Unknown)
	case server.Value.Recovering:
		a.Phase, a.PIDs = model.Recovering, []string{server.Value.PID}
	case server.Value.Running:
		a.Phase, a.PIDs = model.Working, []string{server.Value.PID}
	}
	return a, nil
}

// transferActivity finds the programs of a joiner. A process also counts what its children did that have ended.
func transferActivity(list []process, scripts []string) model.Activity {
	for _, phase := range []model.Phase{model.Preparing, model.Receiving} {
		if pids := pidsOf(list, func(p process) bool { return p.phase == phase }); pids != nil && scripts != nil {
			locks := slices.ContainsFunc(list, func(p process) bool { return p.phase == phase && p.name == "rsync" })
			return model.Activity{Phase: phase, PIDs: pids, LocksDonor: locks}
		}
	}
	return model.Activity{}
}

func transferPhase(program string, args []string) model.Phase {
	has := func(option string) bool { return slices.Contains(args, option) }
	switch program {
	case "rsync", "mbstream", "xbstream":
		if has("--daemon") || (program != "rsync" && has("-x")) {
			return model.Receiving
		}
	case "mariabackup", "mariadb-backup", "xtrabackup":
		if has("--prepare") || has("--move-back") {
			return model.Preparing
		}
	}
	return ""
}

func pidsOf(list []process, wanted func(process) bool) (pids []string) {
	for _, p := range list {
		if wanted(p) {
			pids = append(pids, p.pid)
		}
	}
	return pids
}

// ReadIO sums what processes have read and written. All but the first may have ended.
func ReadIO(ctx context.Context, w transport.Transport, name string, pids []string) (sum model.IO, err error) {
	for i, pid := range pids {
		out, err := w.Run(ctx, name, transport.Reading("cat", "/proc/"+pid+"/io"))
		if i > 0 && transport.KindOf(err) == transport.Failed {
			continue
		}
		if err != nil {
			return sum, err
		}
		var read, written, calls, fetched, stored int64
		const form = "rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d\nread_bytes: %d\nwrite_bytes: %d"
		if _, err := fmt.Sscanf(string(out.Stdout), form, &read, &written, &calls, &calls, &fetched, &stored); err != nil {
			return sum, fmt.Errorf("/proc/%s/io: %w", pid, err)
		}
		// Asynchronous I/O shows only in the kernel's figures for devices, and ZFS or NFS only in those for calls.
		sum.Read += max(read, fetched)
		sum.Written += max(written, stored)
		sum.Called += written
		sum.Stored += stored
	}
	return sum, nil
}

// TransferSize returns how much of a data directory an SST sends: no gcache, no binary logs, and only by rsync the redo
// log.
func TransferSize(ctx context.Context, w transport.Transport, name, dir string, rsync bool) Part[int64] {
	r := Reader{ctx: ctx, transport: w, host: name}
	files, err := r.ListData(cleanPath(dir))
	if err != nil {
		return SizeOf(ctx, w, name, cleanPath(dir))
	}
	maps.DeleteFunc(files, func(file string, _ listedFile) bool {
		begins := func(start string) bool { return strings.HasPrefix(file, start) }
		if begins("/ib_logfile") {
			return !rsync
		}
		return path.Dir(file) == "/" && !slices.ContainsFunc([]string{"/ibdata", "/undo", "/aria_log", "/mysql.ibd"}, begins)
	})
	return known(files.size())
}
