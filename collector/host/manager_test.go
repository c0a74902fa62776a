package host

import "testing"

func TestSignsOfPacemakerCountWhileItsStateIsUnknown(t *testing.T) {
	const (
		runs      = `ps) echo 1 S init; echo 9 S pacemakerd;; `
		remote    = `ps) echo 1 S init; echo 9 S pacemaker-remot;; `
		installed = `ls) echo resource-agents;; `
		stopped   = `crm_mon) echo 'Not connected' >&2; exit 102;; `
		absent    = `crm_mon) exit 127;; `
		noCIB     = `grep) echo 'grep: cib.xml: No such file or directory' >&2; exit 2;; `
		noRules   = `crm_mon|grep) echo 'sudo: a password is required' >&2; exit 1;; `
	)
	for name, c := range map[string]struct {
		programs string
		inCharge bool
	}{
		"no sign, so nothing is asked":        {`crm_mon) echo '<resource id="db" resource_agent="ocf:x:galera"/></resources>';; `, false},
		"it runs, and sudo refuses":           {runs + noRules, true},
		"it is installed, and sudo refuses":   {installed + noRules, false},
		"it is stopped, with the resource":    {installed + stopped, true},
		"it is stopped, without the resource": {installed + stopped + `grep) exit 1;; `, false},
		"it was never configured":             {installed + stopped + noCIB, false},
		"a remote node, cut off":              {remote + stopped + noCIB, true},
		"it runs in some container":           {remote + absent + noCIB, false},
		"crm_mon is not in the user's PATH":   {runs + absent + `grep) echo 'grep: Permission denied' >&2; exit 2;; `, true},
		"it runs no resources":                {runs + `crm_mon) echo '<resources/>';; `, false},
	} {
		m, err := ReadPacemaker(t.Context(), fakeHost(t, "case $1 in "+c.programs+"ps) echo 1 S init;; esac"), "db1")
		if err != nil || m.InCharge() != c.inCharge || (m != nil) != c.inCharge {
			t.Errorf("%s: %+v, %v", name, m, err)
		}
	}
}
