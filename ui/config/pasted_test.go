package config

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

// everywhere calls try with the flags for each place where an address can be written.
func everywhere(t *testing.T, text string, try func(*testEnv, Flags)) {
	t.Helper()
	try(newTestEnv(t), Flags{Args: []string{text}})
	try(newTestEnv(t), Flags{Host: text})
	w := newTestEnv(t)
	w.vars["MYSQL_HOST"] = text
	try(w, Flags{})
	w = newTestEnv(t)
	w.file(".my.cnf", "[client]\nhost='"+text+"'\n")
	try(w, Flags{})
	w = newTestEnv(t)
	w.config("[clusters.c]\nseeds = ['" + text + "']\n")
	try(w, Flags{})
}

// printable is all that a target or its error lets others print.
func printable(w *testEnv, f Flags) string {
	target, err := Resolve(w.t.Context(), f, w.Env)
	if err != nil {
		return err.Error()
	}
	encoded, _ := json.Marshal(target)
	return fmt.Sprintf("%+v %s %s", target, encoded, target.summary())
}

func TestPastedAddressesWorkEverywhere(t *testing.T) {
	for _, c := range []struct{ text, seeds, user, password, mode string }{
		{"a,b", "a:3306 b:3306", "me", "", SSLPreferred},
		{" a:1,\u00a0b, [::1]:2,", "a:1 b:3306 [::1]:2", "me", "", SSLPreferred},
		{"gcomm://a:4567,b,[fd00::3]:5567?pc.wait_prim=no", "a:3306 b:3306 [fd00::3]:3306", "me", "", SSLPreferred},
		{"mysql://u:pw@a:1/db", "a:1", "u", "pw", SSLPreferred},
		{"MariaDB://u@a", "a:3306", "u", "", SSLPreferred},
		{"mysql+pymysql://u:p%40w@a/db?charset=utf8&ssl-mode=REQUIRED", "a:3306", "u", "p@w", SSLRequired},
		{"mysql://u:p@/,#?:%w@a/db", "a:3306", "u", "p@/,#?:%w", SSLPreferred},
		{"mysql://u:pw@tcp(a:1)/db", "a:1", "u", "pw", SSLPreferred},
		{"u:p%40?a=@(w@tcp(a:1)/db?parseTime=true&tls=skip-verify", "a:1", "u", "p%40?a=@(w", SSLRequired},
		{"u:pw@unix(/run/x.sock)/", "/run/x.sock", "u", "pw", SSLPreferred},
		{"u:pw@/db", "127.0.0.1:3306", "u", "pw", SSLPreferred},
		{"jdbc:mariadb://a,b/", "a:3306 b:3306", "me", "", SSLPreferred},
		{"jdbc:mariadb:sequential://a:1,b/db?user=u&password=p@w&sslMode=disable", "a:1 b:3306", "u", "p@w", SSLDisabled},
	} {
		everywhere(t, c.text, func(w *testEnv, f Flags) {
			target := w.resolve(f)
			seeds(t, target, c.seeds)
			equal(t, c.text, [3]string{target.User, password(t, target), target.SSLMode}, [3]string{c.user, c.password, c.mode})
		})
	}
}

func TestAListThatTheShellSplitIsOneList(t *testing.T) {
	w := newTestEnv(t)
	seeds(t, w.resolve(Flags{Args: []string{"a", ",", "b,", "c"}}), "a:3306 b:3306 c:3306")
	seeds(t, w.resolve(Flags{Host: "gcomm://a:4567,", Args: []string{"b:4567"}}), "a:3306 b:3306")
}

func TestOptionsInAnAddressRankJustBelowItsSource(t *testing.T) {
	w := newTestEnv(t)
	w.file(".my.cnf", "[client]\nuser=file\npassword=file\n")
	url := []string{"mysql://u:pw@a?tls=false"}
	equal(t, "above files", password(t, w.resolve(Flags{Args: url})), "pw")
	target := w.resolve(Flags{Args: url, User: "flag", PasswordAsk: true, SSL: true})
	equal(t, "below flags", fmt.Sprintln(target.User, target.NeedsPassword(), target.SSLMode), "flag true REQUIRED\n")
	w.refuses(Flags{Args: []string{"mysql://u:1@a", "mysql://u:2@b"}}, "password")

	w.file(".my.cnf", "[client]\nhost=mysql://u:pw@a\n")
	equal(t, "another host gets nothing of it", password(t, w.resolve(Flags{Host: "b"})), "")
	if err := os.Chmod(w.config("[clusters.c]\nseeds = ['mysql://u:pw@a']\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	contains(t, strings.Join(w.resolve(Flags{}).Warnings, " "), "clusters.c.seeds", "chmod 600")
}

func TestMalformedAddressesAreRefusedWithoutTheirPassword(t *testing.T) {
	for _, text := range []string{
		"mysql://u:hunter2@", "mysql://u:hunter2", "mysql://u:hunter2@a:x", "mysql:/u:hunter2@a", "mysql//u:hunter2@a", "u:hunter2",
		"u:hunter2@a", "u:hunter2@tcp(a", "postgres://u:hunter2@a", "gcomm://u:hunter2@a", "a,mysql://u:hunter2@b", "gcomm://",
		"mysql://u:x@hunter2?a=b@a", "mysql://u:hunter2@a,mysql://u:hunter2@b", "Server=a;Password=hunter2", "a?password=hunter2",
		"jdbc:mysql://(host=a,password=hunter2)/", "jdbc:mysql://a;password=x@hunter2;trustStore=x&ssl=1", "u/hunter2",
		"mysql://u:hunter2@a?tls=custom", "mysql://u:hunter2@a?useSSL=true", "u:hunter2@tcp(a)/?tls=true",
	} {
		everywhere(t, text, func(w *testEnv, f Flags) {
			w.refuses(f)
			if got := printable(w, f); strings.Contains(got, "hunter2") {
				t.Errorf("%s: %s", text, got)
			}
		})
	}
	for _, text := range []string{"nodes = ['%s']", "address_map = {'%s' = 'a'}", "host_names = {'%s' = 'a'}", "seeds = [%s]", "host = '%s'"} {
		w := newTestEnv(t)
		w.config("[clusters.c]\n" + fmt.Sprintf(text, "mysql://u:hunter2@a"))
		w.refuses(Flags{})
		if got := printable(w, Flags{}); strings.Contains(got, "hunter2") {
			t.Errorf("%s: %s", text, got)
		}
	}
}

func TestNoPartOfAnyPasswordIsPrintable(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := strings.Split("QQ QQ QQ @ : / ? & = , ; ( ) % # [ ] 1 ://", " ")
	w := newTestEnv(t)
	for range 1000 {
		var secret strings.Builder
		for range 1 + random.IntN(7) {
			secret.WriteString(parts[random.IntN(len(parts))])
		}
		for _, form := range []string{"mysql://u:%s@a:1/db", "u:%s@tcp(a:1)/db", "jdbc:mariadb://a,b/db?user=u&password=%s", "u:%s@a"} {
			text := fmt.Sprintf(form, secret.String())
			if got := printable(w, Flags{Host: text}); strings.Contains(got, "QQ") {
				t.Fatalf("%s: %s", text, got)
			}
		}
	}
}

func TestAnIPv6AddressThatEndsLikeAPortGetsAHint(t *testing.T) {
	w := newTestEnv(t)
	target := w.resolve(Flags{Host: "fd00::3:3306"})
	seeds(t, target, "[fd00::3:3306]:3306")
	contains(t, strings.Join(target.Warnings, " "), "[fd00::3]:3306")
	for _, fine := range []string{"[fd00::3:3306]", "[fd00::3]:3306", "fd00::3", "fd00::3306", "::", "fd00::3:12"} {
		equal(t, fine, len(w.resolve(Flags{Host: fine}).Warnings), 0)
	}
	w.refuses(Flags{Host: "fd00::3:13306"}, "[IPv6]:PORT")
}
