package statefile

import (
	"cmp"
	"os"
	"os/user"
	"strconv"

	"github.com/galeratop/galeratop/internal/lazy"
)

var notInName = lazy.Regexp(`[^A-Za-z0-9_.@-]`)

// Who returns the person who runs this process, as user@machine.
func Who() string {
	account := strconv.Itoa(os.Getuid())
	if u, err := user.Current(); err == nil {
		account = u.Username
	}
	machine, _ := os.Hostname()
	return notInName().ReplaceAllString(cmp.Or(os.Getenv("SUDO_USER"), account)+"@"+machine, "_")
}
