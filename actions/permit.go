package actions

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// This file checks that the account has the privileges for the statements of a plan.

// CodeNoPrivilege refuses a plan for which the account certainly lacks a privilege.
const CodeNoPrivilege = "no-privilege"

// CheckPrivileges adds the precondition that the account may send the statements of these steps. What cannot be told
// goes to the plan's unknowns instead and refuses nothing: the server has the last word, and an emergency must not wait
// for it.
func (p *Plan) CheckPrivileges(s *model.Snapshot, steps []Step) {
	var f findings
	for i := range steps {
		if n := s.Node(steps[i].Node); steps[i].Balancer == "" && n != nil && n.Sample != nil {
			f.add(n, steps[i].Text)
		}
	}
	if len(f.unsure) > 0 {
		text := "The account's grants do not tell whether it has the privileges for this on " + humanize.And(f.unsure) + "."
		p.AddUnknown(text)
	}
	c := Check{ID: CheckID{Name: "privileges"}, Text: "the account has the privileges for this"}
	switch {
	case len(f.grants) > 0:
		c.Verdict, c.Code = Failed, CodeNoPrivilege
		c.Evidence = "the account lacks a privilege on " + humanize.And(f.lacking) + ". An administrator can run: " +
			strings.Join(f.grants, "; ")
		if slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "no-writes" }) {
			c.Evidence += ". But a GRANT waits while writes stand: use another account, or act on the host"
		}
	case len(f.unsure) == 0 && len(f.met) > 0:
		c.Verdict, c.Evidence = Met, "it may use "+humanize.And(f.met)
	default:
		return
	}
	p.Add(c)
}

// LacksPrivilege reports whether the account certainly may not send a statement to a node that has answered.
func LacksPrivilege(n *model.Node, sql string) bool {
	var f findings
	f.add(n, sql)
	return len(f.lacking) > 0
}

// findings sorts the needs of a plan. No list has an entry twice.
type findings struct {
	met             []string // privileges
	grants          []string // the statements that give the missing ones
	lacking, unsure []string // names of nodes
}

func (f *findings) add(n *model.Node, sql string) {
	server, g := &n.Sample.Server, n.Sample.Slow.Grants
	needs, known := privilege.For(sql)
	if !known {
		note(&f.unsure, n.Name)
	}
	for _, need := range needs {
		switch {
		case g == nil || g.Error != "":
			note(&f.unsure, n.Name)
		case need.MetBy(server, db.Privileges(g.Global).Has):
			note(&f.met, need.Name(server))
		case g.Partial:
			note(&f.unsure, n.Name)
		default:
			note(&f.lacking, n.Name)
			note(&f.grants, "GRANT "+need.Name(server)+" ON *.* TO "+cmp.Or(g.Account, "the account"))
		}
	}
}

func note(list *[]string, entry string) {
	if !slices.Contains(*list, entry) {
		*list = append(*list, entry)
	}
}
