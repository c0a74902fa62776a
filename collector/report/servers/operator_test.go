package servers

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheOperatorsOwnAccountGetsOtherAdvice(t *testing.T) {
	for user, differs := range map[string]bool{"root": true, "admin": false} {
		s := &Server{Node: "db-0", Accounts: []Account{{User: user, Host: "%", AllPrivileges: true}}}
		onHosts := Run(s, true)
		s.Manager = model.ManagerMariaDBOperator
		if inPods := Run(s, true); slices.Equal(onHosts[0].Do, inPods[0].Do) == differs {
			t.Errorf("%s: %q", user, inPods[0].Do)
		}
	}
}

func TestEachFieldOfAnOperatorIsForACheck(t *testing.T) {
	for manager, fields := range operatorFields {
		for id := range fields {
			if !slices.Contains(check.IDs(Checks), id) {
				t.Errorf("%s: there is no check %s", manager, id)
			}
		}
	}
}
