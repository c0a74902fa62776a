package config

import (
	"bufio"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/galeratop/galeratop/internal/statefile"
)

// ServiceFault is something that works for the person who checks, and not for the services' user.
type ServiceFault struct {
	Text, Fix string
	// Unproven is set if this user cannot tell.
	Unproven bool
}

// OfServices returns the cluster of the same name in the services' file, or nil. The user's own file may have one too.
func (t *Target) OfServices(env Env) *Target {
	if t.Cluster == "" || teamFile() == "" {
		return nil
	}
	if IsTeamFile(t.doc.path) {
		return t
	}
	d, err := new(Fleet).load(env, teamFile(), t.Cluster)
	if err != nil || d.config.Clusters[t.Cluster] == nil {
		return nil
	}
	return &Target{Cluster: t.Cluster, doc: d, origins: t.origins}
}

// ServiceFaults judges the files of a shared cluster as the services' user will see them. It runs nothing.
func (t *Target) ServiceFaults(env Env) []ServiceFault {
	team := statefile.Package
	account, err := user.Lookup(team.Account)
	if err != nil {
		return []ServiceFault{{Text: err.Error(), Fix: "install the package again"}}
	}
	env.Get, env.Home, env.User = nil, account.HomeDir, account.Username
	view := &serviceView{account: account, env: env}
	view.need("config.toml", t.doc.path, mayRead)
	view.trusts(t.doc.path)
	if wrong, is := errors.AsType[*statefile.OwnerError](statefile.CheckOwner(team.Dir())); is {
		view.add(wrong.Error(), "do so as root")
	}
	view.need("the state directory", team.Dir(), mayRead|mayWrite|mayEnter)
	view.program("on_finding", t.doc.config.OnFinding)
	cluster := t.doc.config.Clusters[t.Cluster]
	commands := []any{cluster.PasswordCommand, cluster.Explain.PasswordCommand}
	for i := range cluster.Balancers {
		commands = append(commands, cluster.Balancers[i].PasswordCommand)
	}
	for _, command := range commands {
		argv, _ := commandWords(command) // there is none
		view.program("password_command", argv)
	}
	files := t.doc.clusterLayer(t.Cluster, env)
	for _, key := range []string{"ssl-ca", "ssl-cert", "ssl-key"} {
		view.need(strings.ReplaceAll(key, "-", "_"), files[key].value, mayRead)
	}
	view.need("defaults_file", env.expand(deref(cluster.DefaultsFile), filepath.Dir(t.doc.path)), mayRead)
	if view.faults == nil {
		view.login(t)
	}
	return view.faults
}

// The permissions, as in each third of a file's mode.
const (
	mayRead  fs.FileMode = 4
	mayWrite fs.FileMode = 2
	mayEnter fs.FileMode = 1 // or run
)

// serviceView looks at files with the eyes of another user, which needs no privilege.
type serviceView struct {
	account *user.User
	env     Env
	faults  []ServiceFault
}

func (v *serviceView) add(text, fix string) {
	v.faults = append(v.faults, ServiceFault{Text: text, Fix: fix})
}

// trusts checks the owner of a file that names commands.
func (v *serviceView) trusts(path string) {
	info, err := os.Stat(path)
	if err != nil {
		return // need has said so
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && stat.Uid != 0 && strconv.Itoa(int(stat.Uid)) != v.account.Uid {
		v.add("the services refuse "+path+", which belongs to another user", ShareCommand(path, "640"))
	}
}

// login finds a password that comes from the person's own files or environment.
func (v *serviceView) login(ours *Target) {
	theirs, err := resolve(&Flags{Args: []string{ours.Cluster}}, v.env, ours.doc, nil)
	const fix = "put user, and password or password_command, into the cluster's section"
	switch {
	case errors.Is(err, fs.ErrPermission):
		v.faults = append(v.faults, ServiceFault{Text: err.Error(), Fix: "run doctor with sudo", Unproven: true})
	case err != nil:
		v.add(err.Error(), fix)
	case theirs.ask, theirs.Origin("password") == "" && ours.Origin("password") != "":
		v.add("the services have no password; yours comes from "+ours.Origin("password"), fix)
	}
}

// program checks a command, its interpreter, and the files among its arguments.
func (v *serviceView) program(key string, argv []string) {
	if len(argv) == 0 {
		return
	}
	path := v.find(key, v.env.expand(argv[0], ""))
	v.need(key, path, mayEnter)
	if interpreter := interpreterOf(path); interpreter != "" {
		v.need(key, path, mayRead)
		v.need(key, v.find(key, interpreter), mayEnter)
	}
	mayCreate := !slices.ContainsFunc(argv, onlyReads)
	for _, word := range argv[1:] {
		if _, value, isOption := strings.Cut(word, "=/"); isOption {
			word = "/" + value
		}
		_, err := os.Stat(word)
		if !filepath.IsAbs(word) || (mayCreate && errors.Is(err, fs.ErrNotExist)) {
			continue
		}
		v.need(key, word, mayRead)
	}
}

// onlyReads reports whether a program is known to need the files among its arguments.
func onlyReads(program string) bool {
	return slices.Contains([]string{"notify.py", "cat"}, filepath.Base(program))
}

// servicePath is the PATH that systemd gives a service.
var servicePath = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

func (v *serviceView) find(key, program string) string {
	if filepath.IsAbs(program) {
		return program
	}
	for _, dir := range servicePath {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return path
		}
	}
	v.add(key+": the services find no program "+program, "install it, or give its full path")
	return ""
}

// interpreterOf returns the program that the first line of a script names, or "".
func interpreterOf(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }() // it was only read
	line, _ := bufio.NewReader(file).ReadSlice('\n')
	rest, isScript := strings.CutPrefix(string(line), "#!")
	words := slices.DeleteFunc(strings.Fields(rest), func(word string) bool {
		return filepath.Base(word) == "env" || strings.HasPrefix(word, "-")
	})
	if !isScript || len(words) == 0 {
		return ""
	}
	return words[0]
}

// need checks a file, and the directories above it. An empty path passes.
func (v *serviceView) need(key, path string, wanted fs.FileMode) {
	if path == "" {
		return
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil && !v.may(dir, info, mayEnter) {
			v.add(key+": the user "+v.account.Username+" cannot reach "+path,
				"move it to "+filepath.Dir(statefile.Package.Config)+", or let that user enter "+dir)
			return
		}
	}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		v.add(key+": "+path+" does not exist", "create it, for the group "+v.account.Username)
	case err != nil:
		v.faults = append(v.faults, ServiceFault{Text: err.Error(), Fix: "run doctor with sudo", Unproven: true})
	case !v.may(path, info, wanted):
		mode := strconv.FormatUint(uint64(info.Mode().Perm()&^0o070|wanted<<6|(wanted|mayRead)<<3), 8)
		v.add(key+": the user "+v.account.Username+" cannot use "+path, ShareCommand(path, mode))
	}
}

func (v *serviceView) may(path string, info fs.FileInfo, wanted fs.FileMode) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return false
	}
	groups, _ := v.account.GroupIds() // then only its own counts
	gid, mode := strconv.Itoa(int(stat.Gid)), info.Mode().Perm()
	switch {
	case strconv.Itoa(int(stat.Uid)) == v.account.Uid:
		mode >>= 6
	case gid == v.account.Gid, slices.Contains(groups, gid):
		mode >>= 3
	case hasACL(path): // the group's bits are then the most that it grants to anybody
		mode |= mode >> 3
	}
	return mode&wanted == wanted
}

func hasACL(path string) bool {
	size, err := unix.Getxattr(path, "system.posix_acl_access", nil)
	return err == nil && size > 0
}
