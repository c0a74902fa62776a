package shell

import (
	"fmt"
	"hash/crc32"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

func (sh *Shell) missing(who, name string) int {
	return sh.fail(exitFailure, who+": "+name+": No such file or directory")
}

// fileAt looks up a file. The error log and /proc are generated on demand.
func fileAt(n *group.Node, name string) (group.File, bool) {
	name = path.Clean(name)
	switch {
	case name == n.Log.Path && !n.Arbitrator:
		text := n.Log.Text()
		return group.File{Text: text, Size: int64(len(text))}, true
	case name == "/proc/uptime":
		return group.File{Text: kernelFile(n, name)}, true
	case name == "/proc/meminfo":
		return group.File{Text: "MemTotal:       65830412 kB\n"}, true
	case strings.HasPrefix(name, "/proc/"):
		return procFile(n, name)
	}
	f, ok := n.Disk.Files[name]
	return f, ok
}

func procFile(n *group.Node, name string) (group.File, bool) {
	fields := strings.Split(name, "/")
	if len(fields) != 4 || n.Life == group.LifeStopped || fields[2] != strconv.Itoa(n.PID()) {
		return group.File{}, false
	}
	switch {
	case fields[3] == "cwd" && !n.Arbitrator:
		return group.File{Text: n.Disk.Data}, true
	case fields[3] == "io": // a simulated server that does not answer does no work
		return group.File{Text: "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"}, true
	case fields[3] == "cmdline" && n.Arbitrator:
		return group.File{Text: "/usr/bin/garbd\x00--address\x00" + group.ClusterAddress(n) + "\x00--group\x00" + group.ClusterName + "\x00--name\x00" + n.Name + "\x00"}, true
	case fields[3] == "cmdline":
		return group.File{Text: n.Engine.Profile.Program + "\x00"}, true
	}
	return group.File{}, false
}

func runCat(sh *Shell, args []string) (int, Pending) {
	_, names := splitOptions(args)
	for _, name := range names {
		f, ok := fileAt(sh.Node, name)
		switch {
		case !ok:
			return sh.missing("cat", name), nil
		case f.Dir:
			return sh.fail(exitFailure, "cat: "+name+": Is a directory"), nil
		}
		switch path.Base(name) {
		case "galera.cache":
			f.Text = gcacheOf(sh.Node)
		case group.TablesFile:
			f.Text = sh.Node.Engine.Ledger.Dump(sh.Node, f.Kept)
		}
		sh.print(f.Text)
	}
	return 0, nil
}

func runTail(sh *Shell, args []string) (int, Pending) {
	name := args[max(len(args)-1, 0):]
	if len(name) == 0 {
		return exitUsage, nil
	}
	f, ok := fileAt(sh.Node, name[0])
	if !ok {
		return sh.missing("tail: cannot open", name[0]), nil
	}
	if i := slices.Index(args, "-c"); i >= 0 && i+1 < len(args) {
		bytes, _ := strconv.Atoi(args[i+1])
		return sh.print(f.Text[len(f.Text)-max(0, min(bytes, len(f.Text))):]), nil
	}
	return sh.print(lastLines(f.Text, lineCount(args))), nil
}

func runLS(sh *Shell, args []string) (int, Pending) {
	options, names := splitOptions(args)
	flags, code := strings.Join(options, ""), 0
	for _, name := range names {
		f, ok := fileAt(sh.Node, name)
		switch {
		case !ok:
			sh.missing("ls: cannot access", "'"+name+"'")
			code = exitUsage
			continue
		case !f.Dir || strings.Contains(flags, "d"):
			sh.print(name + "\n")
			continue
		}
		for _, entry := range entries(sh.Node, path.Clean(name)) {
			if !strings.HasPrefix(entry, ".") || strings.ContainsAny(flags, "aA") {
				sh.print(entry + "\n")
			}
		}
	}
	return code, nil
}

// entries returns the sorted names in a directory.
func entries(n *group.Node, dir string) []string {
	var out []string
	for name := range n.Disk.Files {
		if strings.HasPrefix(name, dir) && path.Dir(name) == dir && name != "/" {
			out = append(out, path.Base(name))
		}
	}
	if dir == path.Dir(n.Log.Path) && !n.Arbitrator {
		out = append(out, path.Base(n.Log.Path))
	}
	slices.Sort(out)
	return out
}

// filesUnder returns name and all paths below it.
func filesUnder(n *group.Node, name string) []string {
	var out []string
	for f := range n.Disk.Files {
		if f == name || strings.HasPrefix(f, name+"/") {
			out = append(out, f)
		}
	}
	slices.Sort(out)
	return out
}

func runDF(sh *Shell, args []string) (int, Pending) {
	options, _ := splitOptions(args)
	unit, header := int64(1<<10), "1024-blocks"
	if slices.ContainsFunc(options, func(o string) bool { return o == "-B1" || o == "--block-size=1" || strings.HasSuffix(o, "PB1") }) {
		unit, header = 1, "1-blocks"
	}
	used := sh.Node.DiskUsed()
	return sh.print(fmt.Sprintf("Filesystem     %s Used Available Capacity Mounted on\n/dev/nvme1n1 %d %d %d %d%% /var\n",
		header, group.DiskSize/unit, used/unit, max(group.DiskSize-used, 0)/unit, used*100/group.DiskSize)), nil
}

func runDU(sh *Shell, args []string) (int, Pending) {
	options, names := splitOptions(args)
	unit := int64(1 << 10)
	if slices.ContainsFunc(options, func(o string) bool { return strings.Contains(o, "b") }) {
		unit = 1
	}
	for _, name := range names {
		if _, ok := fileAt(sh.Node, name); !ok {
			return sh.missing("du: cannot access", "'"+name+"'"), nil
		}
		sh.print(fmt.Sprintf("%d\t%s\n", size(sh.Node, path.Clean(name))/unit, name))
	}
	return 0, nil
}

func size(n *group.Node, name string) (sum int64) {
	for _, f := range filesUnder(n, name) {
		sum += n.Disk.Files[f].Size
	}
	return sum
}

// dropFile removes a file. A stopped server loses its rows with TablesFile; a running one still has the file open.
func dropFile(n *group.Node, name string) {
	delete(n.Disk.Files, name)
	if name == n.Disk.DataPath(group.TablesFile) && n.Life == group.LifeStopped {
		n.DropRows()
	}
	unmarked := name == n.Disk.DataPath(group.SSTMark) && n.Engine.Profile.Flavour != group.PXC
	if (unmarked || name == n.Disk.DataPath(group.TablesFile)) && n.Life == group.LifeStopped {
		n.Disk.Broken = false
	}
}

func runRM(sh *Shell, args []string) (int, Pending) {
	options, names := splitOptions(args)
	flags := strings.Join(options, "")
	for _, name := range names {
		f, ok := fileAt(sh.Node, name)
		switch {
		case !ok && strings.Contains(flags, "f"):
		case !ok:
			return sh.missing("rm: cannot remove", "'"+name+"'"), nil
		case f.Dir && !strings.ContainsAny(flags, "rR"):
			return sh.fail(exitFailure, "rm: cannot remove '"+name+"': Is a directory"), nil
		case name == sh.Node.Log.Path:
			sh.Node.Log.Rotate()
		default:
			for _, each := range filesUnder(sh.Node, path.Clean(name)) {
				dropFile(sh.Node, each)
			}
		}
	}
	return 0, nil
}

// copyRate is the speed of cp in bytes per second.
const copyRate = 4 << 30

// target returns the destination path of cp or mv.
func target(n *group.Node, from, to string, into bool) string {
	if f, ok := fileAt(n, to); ok && f.Dir && into {
		return path.Join(to, path.Base(from))
	}
	return path.Clean(to)
}

func runCP(sh *Shell, args []string) (int, Pending) {
	n := sh.Node
	options, names := splitOptions(args)
	if len(names) != 2 {
		return sh.fail(exitUsage, "cp: the simulated host copies one thing at a time"), nil
	}
	from := path.Clean(names[0])
	f, ok := fileAt(n, from)
	flags := strings.Join(options, " ")
	switch {
	case !ok:
		return sh.missing("cp: cannot stat", "'"+names[0]+"'"), nil
	case f.Dir && !strings.ContainsAny(flags, "rRa"):
		return sh.fail(exitFailure, "cp: -r not specified; omitting directory '"+names[0]+"'"), nil
	}
	to := target(n, from, names[1], !strings.Contains(flags, "T"))
	if _, ok := fileAt(n, path.Dir(to)); !ok {
		return sh.missing("cp: cannot create", "'"+names[1]+"'"), nil
	}
	if to == from || strings.HasPrefix(to, from+"/") {
		return sh.fail(exitFailure, "cp: cannot copy '"+names[0]+"' into itself, '"+to+"'"), nil
	}
	size := size(n, from)
	if n.DiskUsed()+size > group.DiskSize {
		return sh.fail(exitFailure, "cp: error writing '"+to+"': No space left on device"), nil
	}
	took := time.Duration(size/(copyRate/1000)) * time.Millisecond
	if n.Engine.Ledger != nil { // tests that compare rows run by the thousand
		took /= 10
	}
	return 0, sh.after(took, func() int {
		copyFiles(n, from, to)
		return 0
	})
}

// copyFiles copies a tree. A copy of TablesFile carries the rows, and copying it back restores them.
func copyFiles(n *group.Node, from, to string) {
	for _, name := range filesUnder(n, from) {
		f := n.Disk.Files[name]
		at := to + strings.TrimPrefix(name, from)
		if name == n.Disk.DataPath(group.TablesFile) {
			f.Kept = n.CopyRows()
		}
		if at == n.Disk.DataPath(group.TablesFile) && n.Life == group.LifeStopped {
			n.RestoreRows(f.Kept)
			n.Disk.Broken, f.Kept = false, nil
		}
		n.Disk.Files[at] = f
	}
}

func runMV(sh *Shell, args []string) (int, Pending) {
	n := sh.Node
	options, names := splitOptions(args)
	if len(names) != 2 {
		return sh.fail(exitUsage, "mv: the simulated host moves one thing at a time"), nil
	}
	from := path.Clean(names[0])
	if _, ok := fileAt(n, from); !ok {
		return sh.missing("mv: cannot stat", "'"+names[0]+"'"), nil
	}
	to := target(n, from, names[1], !strings.Contains(strings.Join(options, " "), "T"))
	if _, ok := fileAt(n, path.Dir(to)); !ok {
		return sh.missing("mv: cannot move", "'"+names[0]+"' to '"+to+"'"), nil
	}
	if _, exists := fileAt(n, to); to == from || exists && slices.Contains(options, "-n") {
		return 0, nil
	}
	moved := filesUnder(n, from)
	copyFiles(n, from, to)
	for _, name := range moved {
		dropFile(n, name)
	}
	return 0, nil
}

var substitution = regexp.MustCompile(`^s([/|#])(.*)([/|#])(.*)([/|#])g?$`)

// runSed supports -i with one substitution.
func runSed(sh *Shell, args []string) (int, Pending) {
	options, words := splitOptions(slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "-e" }))
	if len(words) != 2 || !slices.ContainsFunc(options, func(o string) bool { return strings.HasPrefix(o, "-") && strings.Contains(o, "i") }) {
		return sh.fail(exitUsage, "sed: the simulated host knows only -i with one substitution and one file"), nil
	}
	m := substitution.FindStringSubmatch(words[0])
	if m == nil {
		return sh.fail(exitUsage, "sed: -e expression #1, char 1: unknown command"), nil
	}
	pattern := strings.NewReplacer(`\(`, "(", `\)`, ")", `\+`, "+", `\?`, "?").Replace(m[2])
	re, err := regexp.Compile("(?m)" + pattern)
	if err != nil {
		return sh.fail(exitFailure, "sed: -e expression #1: "+err.Error()), nil
	}
	f, ok := fileAt(sh.Node, words[1])
	if !ok {
		return sh.missing("sed: can't read", words[1]), nil
	}
	f.Text = re.ReplaceAllString(f.Text, strings.NewReplacer(`\1`, "${1}", `\2`, "${2}").Replace(m[4]))
	f.Size = int64(len(f.Text))
	sh.Node.Disk.Files[path.Clean(words[1])] = f
	return 0, nil
}

func runMkdir(sh *Shell, args []string) (int, Pending) {
	options, names := splitOptions(args)
	for _, name := range names {
		if _, ok := fileAt(sh.Node, name); ok && !slices.Contains(options, "-p") {
			return sh.fail(exitFailure, "mkdir: cannot create directory '"+name+"': File exists"), nil
		}
		sh.Node.Disk.Files[path.Clean(name)] = group.File{Dir: true}
	}
	return 0, nil
}

// runInstall supports -d with one directory.
func runInstall(sh *Shell, args []string) (int, Pending) {
	return runMkdir(sh, append([]string{"-p"}, args[max(len(args)-1, 0):]...))
}

func runTouch(sh *Shell, args []string) (int, Pending) {
	_, names := splitOptions(args)
	for _, name := range names {
		if _, ok := fileAt(sh.Node, name); !ok {
			sh.Node.Disk.Files[path.Clean(name)] = group.File{}
		}
	}
	return 0, nil
}

func runTest(sh *Shell, args []string) (int, Pending) {
	if len(args) == 0 {
		return exitFailure, nil
	}
	if args[0] == "-n" {
		return 0, nil
	}
	name := args[len(args)-1]
	if name == sh.Node.Engine.Profile.Variable("wsrep_provider").Initial(sh.Node) && !slices.Contains(args, "-d") {
		return 0, nil // it was installed with the server
	}
	f, ok := fileAt(sh.Node, name)
	if !ok || slices.Contains(args, "-d") && !f.Dir || slices.Contains(args, "-f") && f.Dir {
		return exitFailure, nil
	}
	return 0, nil
}

// runGrep finds the version in the Galera library, the only binary on the host.
func runGrep(sh *Shell, args []string) (int, Pending) {
	if len(args) == 0 {
		return exitUsage, nil
	}
	if len(args) > 3 && args[0] == "-sHE" {
		return searchKernel(sh, args[2], args[3:])
	}
	face := sh.Node.Engine.Profile
	if name := args[len(args)-1]; len(args) != 4 || name != face.Variable("wsrep_provider").Initial(sh.Node) {
		return sh.missing("grep:", name), nil
	}
	pattern, err := regexp.Compile(args[2])
	if err != nil {
		return sh.fail(exitFailure, "grep: "+err.Error()), nil
	}
	return sh.print(strings.Join(pattern.FindAllString(face.Provider, -1), "\n") + "\n"), nil
}

// runStat supports the formats %F, %U, %G, %a and %s.
func runStat(sh *Shell, args []string) (int, Pending) {
	format := "%s"
	if i := slices.Index(args, "-c"); i >= 0 && i+1 < len(args) {
		format = args[i+1]
		args = slices.Delete(slices.Clone(args), i, i+2)
	}
	_, names := splitOptions(args)
	for _, name := range names {
		f, ok := fileAt(sh.Node, name)
		if !ok {
			return sh.missing("stat: cannot statx", "'"+name+"'"), nil
		}
		owner, mode := "root", "755"
		if at := path.Clean(name); strings.HasPrefix(at, path.Dir(sh.Node.Disk.Data)+"/") {
			owner = "mysql"
		}
		if !f.Dir {
			mode = "660"
		}
		sh.print(strings.NewReplacer("%F", kind(&f), "%U", owner, "%G", owner, "%a", mode, "%s", strconv.FormatInt(f.Size, 10)).Replace(format) + "\n")
	}
	return 0, nil
}

func kind(f *group.File) string {
	switch {
	case f.Dir:
		return "directory"
	case f.Size == 0:
		return "regular empty file"
	}
	return "regular file"
}

// runFind finds nothing: the simulated hosts have no links, and their processes are
// listed by ps. With -fprintf it writes a file.
func runFind(sh *Shell, args []string) (int, Pending) {
	if len(args) == 4 && args[1] == "-fprintf" {
		sh.Node.Disk.Files[args[2]] = group.File{Text: strings.ReplaceAll(args[3], `\n`, "\n")}
		return 0, nil
	}
	if len(args) > 0 {
		if _, ok := fileAt(sh.Node, args[0]); !ok {
			return sh.missing("find:", "'"+args[0]+"'"), nil
		}
	}
	if slices.Contains(args, "-printf") && slices.Contains(args, "-not") {
		for _, name := range filesUnder(sh.Node, path.Clean(args[0])) {
			if f := sh.Node.Disk.Files[name]; !f.Dir {
				sh.print(fmt.Sprintf("%d:%d:%s\n", f.Size, modified(sh.Node, name), name))
			}
		}
	}
	return 0, nil
}

// modified stands in for the time of a file: it changes with the content.
func modified(n *group.Node, name string) uint32 {
	f := n.Disk.Files[name]
	if name == n.Disk.DataPath(group.TablesFile) {
		f.Kept = n.CopyRows()
	}
	return crc32.ChecksumIEEE(fmt.Append(nil, f.Text, f.Kept))
}

func runReadlink(sh *Shell, args []string) (int, Pending) {
	options, names := splitOptions(args)
	for _, name := range names {
		switch f, ok := fileAt(sh.Node, name); {
		case slices.Contains(options, "-f"):
			sh.print(path.Clean(name) + "\n")
		case ok && strings.HasPrefix(name, "/proc/"):
			sh.print(f.Text + "\n")
		default:
			return exitFailure, nil
		}
	}
	return 0, nil
}

// runOwner implements chown and chmod as no-ops.
func runOwner(sh *Shell, args []string) (int, Pending) {
	_, names := splitOptions(args)
	for _, name := range names[min(1, len(names)):] {
		if _, ok := fileAt(sh.Node, name); !ok {
			return sh.missing("chown: cannot access", "'"+name+"'"), nil
		}
	}
	return 0, nil
}

// runScript answers the scripts that look for the limits of a host.
func runScript(sh *Shell, args []string) (int, Pending) {
	const block, inodes = 4096, 32 << 20
	at := slices.Index(args, "-c") + 1
	switch script := args[at]; {
	case strings.Contains(script, "stat -f"):
		free := max(group.DiskSize-sh.Node.DiskUsed(), 0) / block
		line := fmt.Sprintln(block, group.DiskSize/block, free, inodes, inodes-len(sh.Node.Disk.Files), free, 1)
		return sh.print(strings.Repeat(line, len(args[at+2:]))), nil
	case strings.Contains(script, "! -user"): // all files are the server's
		return sh.print("/\n"), nil
	}
	return sh.fail(exitUsage, "sh: script not simulated"), nil
}
