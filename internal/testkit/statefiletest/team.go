package statefiletest

import (
	"errors"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
)

// InstallPackage stands in for the package until the test ends, with this user's own group as that of the services.
// The test cannot be parallel.
func InstallPackage(t *testing.T) statefile.Team {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", "")
	group, err := user.LookupGroupId(strconv.Itoa(os.Getegid()))
	if err != nil {
		t.Skip("this user's group has no name")
	}
	before := statefile.Package
	t.Cleanup(func() { statefile.Package = before })
	team := statefile.Team{Account: group.Name, Config: filepath.Join(t.TempDir(), "config.toml"), Home: t.TempDir()}
	if err := errors.Join(os.Mkdir(team.Dir(), 0o700), os.Chmod(team.Dir(), 0o770)); err != nil {
		t.Fatal(err)
	}
	statefile.Package = team
	return team
}
