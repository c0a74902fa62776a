package host

import (
	"errors"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestARefusalOfSudoIsNeverAFact(t *testing.T) {
	for said, want := range map[string]Kind{
		"": Failed,
		"sudo: unable to resolve host db1: Name or service not known": Failed,
		"sudo-rs: I am sorry galeratop. I cannot do that":             Denied,
		"sudo: Ein Passwort ist notwendig":                            Denied,
		"doas: Authentication required":                               Denied,
		"sudo: test: command not found":                               Missing,
	} {
		way := fakeHost(t, "echo '"+said+"' >&2; exit 1")
		_, err := way.Run(t.Context(), "db1", reading("test"))
		if exists := Exists(t.Context(), way, "db1", "/x"); kindOf(err) != want || exists.Known() != (want == Failed) {
			t.Errorf("%q: %s, %+v", said, kindOf(err), exists)
		}
	}
}

func TestABannerDoesNotHideThatSomebodyHoldsTheLock(t *testing.T) {
	way, _ := loopbackSSH(t, noisy, "false") // as flock does
	t.Parallel()
	if _, err := TakeLock(t.Context(), way, "db1", Facts{}, "/data", "start"); !errors.Is(err, ErrLocked) {
		t.Error(err)
	}
}

func TestTheDefaultDataDirectoryIsThatOfTheServerProgram(t *testing.T) {
	for script, want := range map[string]string{
		`[ $1 = mariadbd ] && echo 'datadir   /var/lib/mariadb/'; exit 1`: "/var/lib/mariadb",
		`[ $1 = ls ] && echo ibdata1`:                                     usualDataDir,
		`[ $1 = ls ]`:                                                     "",
	} {
		r := reader{
			ctx: t.Context(), transport: fakeHost(t, script), host: "db1",
			facts: Facts{Flavour: model.FlavourMariaDB},
		}
		if dir := r.dataDir(known(Options{})); dir.Value.Path != want || dir.Known() != (want != "") {
			t.Errorf("%s: %+v", script, dir)
		}
	}
}
