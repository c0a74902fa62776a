package cluster

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
)

// software is what the lab found installed, here or in a release.
type software struct {
	release                   Release
	mysql                     bool   // MySQL, which has no Galera here
	pxc                       bool   // Percona XtraDB Cluster
	series                    string // of PXC, or of a MySQL that mysql.sh installed
	server, install, provider string
	uid, gid                  int    // owner of the data
	user                      string // user= for the server; empty when it runs as us
}

// findProgram looks in PATH and in the folders for daemons, which an ordinary user's PATH lacks.
func findProgram(names ...string) (string, error) {
	for _, name := range names {
		if p, err := exec.LookPath(name); err == nil {
			return p, nil
		}
		for _, dir := range []string{"/usr/sbin", "/usr/libexec", "/usr/local/sbin"} {
			if p, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
				return p, nil
			}
		}
	}
	return "", fmt.Errorf("%s is not installed", names[0])
}

func (r Release) provider() (string, error) {
	for _, p := range []string{
		"/usr/lib/galera/libgalera_smm.so",
		"/usr/lib64/galera-4/libgalera_smm.so",
		"/usr/lib64/galera/libgalera_smm.so",
		"/usr/lib/libgalera_smm.so",
	} {
		if _, err := os.Stat(filepath.Join(string(r), p)); err == nil {
			return p, nil
		}
	}
	return "", errors.New("the Galera library (libgalera_smm.so) is not installed")
}

// findSoftware locates the programs of a release; the error names a missing one.
func findSoftware(r Release) (s software, err error) {
	if series, ok := strings.CutPrefix(filepath.Base(string(r)), "mysql-"); ok { // it runs from where it is
		s.mysql, s.series = true, series
		s.server, err = exec.LookPath(filepath.Join(string(r), "bin", "mysqld"))
		return s, errors.Join(err, s.findOwner())
	}
	if r.isPXC() {
		return findPXC(r)
	}
	s.release = r
	if _, err := r.find("mariadbd"); err != nil && r != "" {
		if s.server, err = r.find("mysqld"); err == nil {
			s.mysql = true
			return s, s.findOwner()
		}
	}
	var errs [4]error
	s.server, errs[0] = r.find("mariadbd")
	s.install, errs[1] = r.find("mariadb-install-db", "mysql_install_db")
	s.provider, errs[2] = r.provider()
	_, errs[3] = r.find("rsync")
	for _, e := range errs {
		if e != nil && r != "" {
			return s, fmt.Errorf("%s: %w", r, e)
		} else if e != nil {
			return s, e
		}
	}
	return s, s.findOwner()
}

// findOwner chooses the user that servers run as: the current one, or mysql instead of root. An rsync daemon started
// as root drops its privileges, and state transfers would fail.
func (sw *software) findOwner() error {
	sw.uid, sw.gid = os.Getuid(), os.Getgid()
	if sw.uid != 0 {
		return nil
	}
	u, err := user.Lookup("mysql")
	if err != nil {
		return fmt.Errorf("run as root, the lab needs the user mysql: %w", err)
	}
	sw.user = u.Username
	sw.uid, _ = strconv.Atoi(u.Uid)
	sw.gid, _ = strconv.Atoi(u.Gid)
	return nil
}
