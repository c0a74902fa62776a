//go:build linux

package operations

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// liveServer is a real one on a disk. Its scripts run beside the data directory, which is $top.
type liveServer struct {
	*disk
	top string
}

func (s *liveServer) shell(script string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.t.Context()), 2*time.Minute)
	s.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "sh", "-ec", script)
	cmd.Dir, cmd.Env = s.top, append(os.Environ(), "HOME="+s.top, "top="+s.top)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

// run ends what a script leaves running when the test ends.
func (s *liveServer) run(script string) {
	s.t.Helper()
	cmd := s.shell("{ " + script + "\n} >>$top/output 2>&1")
	err := cmd.Run()
	s.t.Cleanup(func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
	if err != nil {
		output, _ := s.shell("cat output data*.clone/error.log").Output()
		s.t.Fatalf("%s: %v\n%s", script, err, output)
	}
}

// fill creates the server with 900 rows, and ends it with a signal.
func (s *liveServer) fill(options, table, signal string) {
	options = strings.ReplaceAll(options, "$top", s.top)
	s.options = "--" + strings.ReplaceAll(options, " ", "\n--") + "\n"
	s.put("../my.cnf", "[mysqld]\nuser=mysql\nskip-networking\nsocket="+s.top+"/live/socket\npid-file="+s.top+
		"/live/pid\ndatadir="+s.dir+"\n"+strings.ReplaceAll(options, " ", "\n")+"\n")
	s.run(`chmod 711 . ..; rm -r data; install -d -m 700 -o mysql data redo fast live
		echo "1;$(openssl rand -hex 32)" | openssl enc -aes-256-cbc -md sha1 -k 'open-sesame' -out live/keys
		mariadb-install-db --defaults-file=$top/my.cnf
		mariadbd --defaults-file=$top/my.cnf &
		until mariadb-admin --no-defaults -S live/socket ping; do sleep 0.1; done
		mariadb --no-defaults -S live/socket -e "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY) ` + table + `;
			INSERT INTO app.t SELECT seq FROM app.seq_1_to_900"
		kill -` + signal + ` $!; wait $! || true`)
}

func TestThePrintedCommandsGetRowsOutOfARealCopy(t *testing.T) {
	tier.Gate(t)
	tier.RequireRoot(t)
	const encrypts = "plugin-load-add=file_key_management file-key-management-filename=$top/live/keys " +
		"file-key-management-filekey=open-sesame innodb-encrypt-log=ON"
	for name, c := range map[string]struct{ options, table, signal string }{
		"clean":                 {"innodb-page-size=8k", "", "TERM"},
		"crashed":               {"innodb-log-group-home-dir=$top/redo log-bin=$top/fast/binlog", "", "KILL"},
		"encrypted and crashed": {encrypts, "ENCRYPTED=YES", "KILL"},
		"with a table outside":  {"innodb-undo-directory=../redo", "DATA DIRECTORY='$top/fast'", "TERM"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &liveServer{disk: newListedDisk(t)}
			s.top = filepath.Dir(s.dir)
			s.fill(c.options, c.table, c.signal)
			state, facts := s.look(), s.facts()
			facts.User, facts.DefaultsFile = "mysql", s.top+"/my.cnf"
			if err := new(Copy(&state.Data.Value, aStamp)).Apply(t.Context(), s.way(), "localhost", facts, nil); err != nil {
				t.Fatal(err)
			}
			before := s.files()
			for _, step := range state.HowToRead(&facts, state.Data.Value.CopyPath(aStamp)) {
				if t.Log(step.Line); strings.Contains(step.Line, "open-sesame") {
					t.Error("the password is printed")
				}
				s.run(strings.Replace(step.Line, "SCHEMA TABLE", "app t", 1))
			}
			if rows := s.read("../kept-rows.sql"); !strings.Contains(rows, "(900)") || strings.Contains(rows, "DROP ") {
				t.Errorf("want 900 rows and no DROP, got %s", rows)
			}
			if after := s.files(); !maps.Equal(before, after) {
				t.Errorf("the files were\n%v\nand are\n%v", before, after)
			}
		})
	}
}

// files returns the size and time of each file of the live server and of its copy.
func (s *liveServer) files() map[string]string {
	all := map[string]string{}
	err := filepath.Walk(s.top, func(file string, info os.FileInfo, err error) error {
		if err == nil && filepath.Dir(file) != s.top && !info.IsDir() {
			all[file] = fmt.Sprint(info.Size(), info.ModTime())
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return all
}
