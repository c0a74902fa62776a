package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/bounded"
)

func TestEndlessInputIsRefused(t *testing.T) {
	for _, key := range []string{
		"ssl_ca = 'large'", "ssl_cert = 'large'\nssl_key = 'large'", "defaults_file = '/dev/zero'",
		"password_command = 'cat /dev/zero'", "# " + strings.Repeat("x", 4<<20),
	} {
		w := newTestEnv(t)
		w.Run = RunUnattended
		w.config("[clusters.c]\n" + key)
		if err := os.Truncate(w.file(".config/galeratop/large", ""), maxPEM+1); err != nil {
			t.Fatal(err)
		}
		_, err := Resolve(t.Context(), Flags{}, w.Env)
		if _, is := errors.AsType[*bounded.TooLargeError](err); !is {
			t.Errorf("%.30s: got %v, want a TooLargeError", key, err)
		}
	}
}

func TestOptionFilesThatIncludeTheirFolderAreReadOnce(t *testing.T) {
	w := newTestEnv(t)
	for i := range 9 {
		w.file(fmt.Sprintf("d/%d.cnf", i), fmt.Sprintf("[client]\nuser=u%d\n!includedir %s/d\n", i, w.Home))
	}
	for _, first := range []string{"d/0.cnf", "d/8.cnf"} {
		equal(t, "user", w.resolve(Flags{DefaultsFile: filepath.Join(w.Home, first)}).User, "u8")
	}
}

func TestASecondIncludeOverridesWhatLiesBetween(t *testing.T) {
	w := newTestEnv(t)
	include := "!include " + w.file("a.cnf", "[client]\nuser=a\n") + "\n"
	w.file(".my.cnf", include+"[client]\nuser=b\n"+include)
	equal(t, "user", w.resolve(Flags{}).User, "a")
}

func TestIncludesThatFanOutAreRefused(t *testing.T) {
	w := newTestEnv(t)
	path := w.file("last.cnf", "[client]\nuser=a\n")
	for i := range 9 {
		path = w.file(fmt.Sprintf("%d.cnf", i), strings.Repeat("!include "+path+"\n", 20))
	}
	w.refuses(Flags{DefaultsFile: path}, "limit")
}

func TestAnUnknownKeyIsFoundWithinAList(t *testing.T) {
	w := newTestEnv(t)
	w.config("[clusters.c]\nbalancers = [\n{kind = 'haproxy'},\n{knid = 'haproxy'}]")
	w.refuses(Flags{}, "config.toml:4", "clusters.c.balancers.knid")
}
