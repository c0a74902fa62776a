package serve

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/model/privacy"
)

// filesEvery is how often the disable files are looked for.
const filesEvery = 500 * time.Millisecond

// tendFiles reads and writes all files, away from the checker: a disk that hangs must not freeze the answers.
func (s *Server) tendFiles(ctx context.Context) {
	defer close(s.stored)
	stored, err := s.Memory.Read()
	s.complain("read", "the last writer is unknown", err)
	s.readDisabled()
	s.stored <- stored
	ticker := time.NewTicker(filesEvery)
	defer ticker.Stop()
	for last := false; !last; {
		select {
		case <-ctx.Done():
			last = true
		case <-ticker.C:
			s.readDisabled()
		}
		if next := s.learnt.Load(); next != nil && s.Memory.Path != "" && (last || next.differs(&stored)) {
			stored = *next
			stored.Incidents.Mask(privacy.NewValueRedactor())
			_, err := s.Memory.Update(func(old *Stored) bool { *old = stored; return true })
			s.complain("write", "the writer will not be remembered after a restart", err)
		}
	}
}

// readDisabled finds the names in FILE.NAME. FILE itself means only the own node: where one process
// answers for all nodes, a file that was meant for this host must not take them all out.
func (s *Server) readDisabled() {
	if s.DisableFile == "" {
		return
	}
	dir, base := filepath.Dir(s.DisableFile), filepath.Base(s.DisableFile)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.complain("disable", "disable files cannot be seen", err)
		return
	}
	var found []string
	for _, e := range entries {
		name, named := strings.CutPrefix(e.Name(), base+".")
		if !named && e.Name() != base {
			continue
		}
		info, err := e.Info() // of a symbolic link itself
		switch {
		case err != nil:
			continue // it has just been removed
		case !isOurs(info):
			// One key for all, so that other users cannot fill the log.
			s.log.once("foreign", filepath.Join(dir, e.Name())+" is ignored: a disable file must belong to root or to "+
				"the user of serve, and have no other hard link")
		case named:
			found = append(found, name)
		case s.ownNode() != "":
			found = append(found, s.ownNode())
		default:
			s.log.once("bare", s.DisableFile+" is ignored, since it names no node: use "+s.DisableFile+".NAME")
		}
	}
	s.disabled.Store(&found)
}

// isOurs reports whether root or our own user has made a file. A hard link may be anybody's, whoever owns the file.
func isOurs(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok || (stat.Nlink > 1 && !info.IsDir()) {
		return false
	}
	return stat.Uid == 0 || int(stat.Uid) == os.Geteuid()
}

func (s *Server) complain(key, consequence string, err error) {
	if err != nil {
		s.log.once(key, consequence+": "+err.Error())
	}
}
