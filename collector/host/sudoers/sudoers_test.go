package sudoers

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestTheManualPrintsTheSameRules(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/host-commands.md")
	for _, rules := range []string{forMariaDB, forPXC, Line("galeratop")} {
		if !strings.Contains(string(page), rules) {
			t.Errorf("it lacks (%v):\n%s", err, rules)
		}
	}
}

func TestTheProgramAllowsWhatTheRulesDoWithTheHostsPaths(t *testing.T) {
	rules := For(Host{DataDirs: []string{"/srv/db.1"}, ErrorLog: "/x|.*", Unit: "mysql", MySQL: true})
	root := t.TempDir()
	here := strings.NewReplacer(Program, root+"/run", "/etc/sudoers.d/", root+"/", "/etc/galeratop-run", root+"/run")
	if out, err := exec.Command("sh", "-c", here.Replace(Installer("me", rules))).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for line, want := range map[string]bool{
		"root,galera_new_cluster":                                       true,
		"root,systemctl,start,mysql":                                    true,
		"root,ls,-1A,/srv":                                              true,
		"root,cat,/etc/sysconfig/mysql":                                 true,
		"mysql,cat,/srv/db.1/grastate.dat":                              true,
		"mysql,sed,-i,-e,s/^seqno:.*/seqno: 12/,/srv/db.1/grastate.dat": true,

		"root,galera_new_cluster,ssh":            false,
		"root,/tmp/galera_new_cluster":           false,
		"root,cat,/srv/db.1/grastate.dat":        false,
		"mysql,cat,/srv/dbx1/grastate.dat":       false,
		"root,cat,/proc/1/cmdline,/etc/shadow":   false,
		"root,sh,-c,id\nroot galera_new_cluster": false,
		"mysql,tail,-n,80,/etc/passwd":           false,
	} {
		words := strings.Split(line, ",")
		byRules := slices.ContainsFunc(rules, func(r Rule) bool { return r.Allows(words[0], words[1:]) })
		out, err := exec.Command("sh", append([]string{root + "/run", "-l", "-u"}, words...)...).CombinedOutput()
		if byRules != want || (err == nil && len(out) == 0) != want {
			t.Errorf("%q: the rules say %v, the program %v %s", line, byRules, err, out)
		}
	}
}
