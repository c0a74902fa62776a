package actions_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/accountlimit"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/queryrule"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/threads"
)

// Every registered action is planned for every node of the same worlds. What a plan does is read from its statements and
// commands, and not from what the action declares, so a wrong declaration fails too.
var (
	closes = regexp.MustCompile(`wsrep_reject_queries = '?ALL|wsrep_desync = '?ON|read_only = '?ON|SHUTDOWN|wsrep_cluster_address|` +
		`systemctl (stop|restart|kill)|'RSU'`)
	opens        = regexp.MustCompile(`wsrep_reject_queries = '?NONE|wsrep_desync = '?OFF|START (ALL )?SLAVE`)
	makesPrimary = regexp.MustCompile(`pc\.bootstrap|galera_new_cluster|safe_to_bootstrap`)
	joins        = regexp.MustCompile(`systemctl (start|restart)`)
	forgets      = regexp.MustCompile(`mv .*grastate\.dat`)
	choosesFrom  = regexp.MustCompile(`(?:MASTER_HOST|wsrep_sst_donor) = '(\w+)`)
	alters       = regexp.MustCompile(`ALTER (TABLE|USER)`)
	// harmless is all else that an action may send. Think of the hostile worlds before you add to it.
	harmless = regexp.MustCompile(`^no load balancer has to be told$|^append to galeratop.notes |` +
		`^(KILL|STOP|RESET|CHANGE MASTER|rm |cp |rename the files|galera_recovery|upgrade-it|SET SESSION|BEGIN NOT ATOMIC)|` +
		`^read its gcache|^write |^restore zz-galeratop|mysql_query_rules|` +
		`gcs\.fc_|pc\.weight|evs\.evict|wsrep_slave_threads|max_connections|gtid_slave_pos|read_only = '?OFF`)
)

// plansOf returns the plans of an action for a node, with each input that it takes.
func plansOf(t *testing.T, s *site, id string, n *model.Node) (out []*actions.Plan) {
	t.Helper()
	var session actions.Session
	switch {
	case nodes.NameOf(id) != "":
		values := []string{""}
		if q := nodes.QuestionOf(s.Snapshot, session, n.ID, id); q != nil {
			values = []string{"2"}
			for _, c := range q.Choices {
				values = append(values, c.Value)
			}
		}
		for _, value := range values {
			out = append(out, nodes.Plan(s.Snapshot, session, n.ID, id, value, s.readings...))
		}
	case id == service.HoldAtOnce:
		out = append(out, service.PlanHoldAtOnce(s.Snapshot, session, n, nil))
	case service.IsAction(id):
		hosts := &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}
		for _, r := range s.readings {
			r.Service.Custom = map[operations.Operation][]string{operations.Upgrade: {"upgrade-it"}}
		}
		for _, copied := range []bool{false, true} {
			order := actions.HostOrder{ID: id, Node: n.ID, Hosts: hosts, Readings: s.readings, Copied: copied, Copy: earlierCopy}
			out = append(out, service.Plan(s.Snapshot, session, order))
		}
	case id == "set-variable":
		for name, value := range map[string]string{"read_only": "ON", "wsrep_sst_donor": "db3,", "max_connections": "200"} {
			out = append(out, variables.Plan(s.Snapshot, session, variables.Order{Name: name, Value: value, Node: n.ID}),
				variables.Plan(s.Snapshot, session, variables.Order{Name: name, Value: value}))
		}
	case id == variables.WriteFile, id == variables.RestoreFile:
		edit := variables.Edit{Name: "max_connections", Value: "200"}
		out = append(out, variables.PlanFile(s.Snapshot, session, id, n.ID, edit))
	case id == "kill-query", id == "kill-connection":
		kind := map[string]kill.Kind{"kill-query": kill.Query, "kill-connection": kill.Connection}[id]
		out = append(out, kill.Plan(s.Snapshot, session, []threads.ThreadKey{{Node: n.ID, Thread: 7}}, kind))
	case slices.Contains([]string{model.StopStatement, model.CloseIdle, model.LimitAccount, model.LiftLimit}, id):
		out = append(out, sweepPlan(s, id, n))
	case id == model.RefuseStatement, id == model.RemoveQueryRule:
		out = append(out, queryRulePlan(s, id, n))
	case id == alter.Index:
		out = append(out, indexTurn(t, s, n).Plan(s.Snapshot, session, nil))
	case id == alter.IndexAtOnce:
		turn := indexTurn(t, s, n)
		out = append(out, (&alter.AtOnce{Change: turn.Change, Copies: turn.Copies}).Plan(s.Snapshot, session))
	case id == alter.Instant:
		result := &ddlimpact.Result{SQL: "ALTER TABLE shop.t ADD c INT", Kind: ddl.AlterTable, Algorithm: ddl.Instant, Verdict: ddlimpact.Harmless}
		judged := &alter.Judged{Report: &ddlimpact.Report{Statements: []*ddlimpact.Result{result}}}
		out = append(out, judged.Plan(s.Snapshot, session))
	default:
		t.Fatalf("%s is of a new kind: say here how it is planned", id)
	}
	return out
}

func sweepPlan(s *site, id string, n *model.Node) *actions.Plan {
	survey := &kill.Survey{
		Selector: kill.Selector{Form: "select ?", Idle: id == model.CloseIdle, User: "web", Nodes: []string{n.ID}},
	}
	switch id {
	case model.LimitAccount:
		account := &accountlimit.Survey{Survey: survey, Accounts: []accountlimit.Account{{Host: "%"}}}
		return account.Plan(s.Snapshot, actions.Session{}, 1)
	case model.LiftLimit:
		limits := []model.AccountLimit{{User: "web", Host: "%", Limit: 1}}
		return accountlimit.PlanLift(s.Snapshot, actions.Session{}, n.ID, limits)
	}
	return survey.Plan(s.Snapshot, actions.Session{}, kill.Order{Lasts: time.Minute})
}

func queryRulePlan(s *site, id string, n *model.Node) *actions.Plan {
	rule, behindProxy := model.QueryRule{By: "dba@ops1"}, *s.Snapshot
	behindProxy.Balancers = []model.Balancer{{Name: "lb1", Found: model.AtBalancer{Rules: []model.QueryRule{rule}}}}
	if id == model.RemoveQueryRule {
		return queryrule.PlanRemoval(&behindProxy, actions.Session{}, rule)
	}
	survey := &kill.Survey{Selector: kill.Selector{Form: "select ?", User: "web", Nodes: []string{n.ID}}}
	offer := &queryrule.Offer{Survey: survey, Instances: []queryrule.Instance{{Name: "lb1"}}}
	return offer.Plan(&behindProxy, actions.Session{})
}

func indexTurn(t *testing.T, s *site, n *model.Node) alter.Turn {
	t.Helper()
	table, err := ddl.ParseTable("shop", "CREATE TABLE `t` (`id` int NOT NULL, `a` int, PRIMARY KEY (`id`), KEY `by_a` (`a`)) ENGINE=InnoDB")
	if err != nil {
		t.Fatal(err)
	}
	change := ddl.IndexChange{Table: ddl.Name{Schema: "shop", Table: "t"}, Index: *table.Index("by_a"), Drop: true}
	turn := alter.Turn{Node: n.ID, Change: change}
	for _, member := range s.Nodes[:3] {
		turn.Copies = append(turn.Copies, alter.Copy{Node: member, Table: &catalog.Table{Table: table}})
	}
	return turn
}

// eachAllowed lays a world over each state, and calls see for each step of each plan that may run without a waiver.
func eachAllowed(t *testing.T, world func(*site), see func(s *site, p *actions.Plan, step actions.Step) (wrong string)) {
	t.Helper()
	for state, stage := range states {
		s := newSite()
		for i := range s.Nodes {
			s.Thread(i+1, model.Process{ID: 7})
		}
		stage(s)
		world(s)
		s.complete()
		for _, id := range actions.RegisteredIDs() {
			for _, n := range s.Nodes {
				for _, p := range plansOf(t, s, id, n) {
					for i := 0; i < len(p.Steps) && p.Refusal() == ""; i++ {
						if wrong := see(s, p, p.Steps[i]); wrong != "" {
							t.Errorf("%s: %s %s: on %s: %s", state, id, wrong, p.Steps[i].Node, p.Steps[i].Text)
						}
					}
				}
			}
		}
	}
}

func TestTheHostileWorldsReachEveryActionAndKnowItsStatements(t *testing.T) {
	t.Parallel()
	allowed := map[string]bool{}
	known := []*regexp.Regexp{closes, opens, makesPrimary, joins, forgets, choosesFrom, alters, harmless}
	eachAllowed(t, func(*site) {}, func(_ *site, p *actions.Plan, step actions.Step) string {
		allowed[p.Action] = true
		if !slices.ContainsFunc(known, func(kind *regexp.Regexp) bool { return kind.MatchString(step.Text) }) {
			return "does something that this test cannot judge"
		}
		return ""
	})
	for _, id := range actions.RegisteredIDs() {
		if !allowed[id] {
			t.Errorf("%s is refused in every state, so that its refusals prove nothing: add a state", id)
		}
	}
}

func TestNoActionBringsBackRowsThatWereGivenUp(t *testing.T) {
	t.Parallel()
	eachAllowed(t, giveUpDB3, func(s *site, p *actions.Plan, step actions.Step) string {
		from, there := choosesFrom.FindStringSubmatch(step.Text), step.Node == "db3"
		bySST := slices.ContainsFunc(p.Steps, func(s actions.Step) bool { return forgets.MatchString(s.Text) })
		switch {
		case there && (opens.MatchString(step.Text) || alters.MatchString(step.Text)):
			return "lets writes in"
		case there && makesPrimary.MatchString(step.Text):
			return "makes it Primary"
		case there && joins.MatchString(step.Text) && !bySST:
			return "lets it join with its rows"
		case !there && joins.MatchString(step.Text) && s.Node("db3").Synced():
			return "may make it a donor"
		case from != nil && from[1] == "db3":
			return "takes data from it"
		}
		return ""
	})
}

func TestNoActionTakesAwayTheLastNodeThatServes(t *testing.T) {
	t.Parallel()
	for name, world := range onlyDB1Serves {
		t.Run(name, func(t *testing.T) {
			eachAllowed(t, world, func(s *site, _ *actions.Plan, step actions.Step) string {
				if step.Node == "db1" && s.Node("db1").Synced() && closes.MatchString(step.Text) {
					return "leaves clients without a node"
				}
				return ""
			})
		})
	}
}

// What a server or a shell takes as text: with a backslash as an escape, and without.
var quoted = []*regexp.Regexp{regexp.MustCompile(`'(?:[^'\\]|\\.)*'`), regexp.MustCompile(`\\'|'[^']*'`)}

func TestNoNameBecomesPartOfAStatementOrCommand(t *testing.T) {
	t.Parallel()
	for _, name := range hostileNames {
		seen := false
		eachAllowed(t, func(s *site) { rename(s, name) }, func(_ *site, p *actions.Plan, step actions.Step) string {
			seen = seen || strings.Contains(step.Text, planted)
			readers := quoted
			if p.OnHost() {
				readers = quoted[1:]
			}
			for _, text := range readers {
				if strings.Contains(text.ReplaceAllString(step.Text, ""), planted) {
					return "lets a name out of its quotes"
				}
			}
			return ""
		})
		if !seen {
			t.Errorf("no plan uses the name %q", name)
		}
	}
}

func TestTheKeptSideIsNotSentToANodeThatWasGivenUp(t *testing.T) {
	s := newSite()
	states["quorum is lost"](s)
	giveUpDB3(s)
	s.Status(3, "wsrep_last_committed", "1050")
	s.complete()
	if p := nodes.Plan(s.Snapshot, actions.Session{}, "db1", "make-primary", ""); p.Refusal() != "" {
		t.Error(p.RefusalCode())
	}
}
