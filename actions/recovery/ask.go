package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/galera"
)

// planner turns what a family of situations wants into a guarded step. The families do not see the evidence or the
// answers behind it.
type planner interface {
	act(steps.Order, steps.Move) *steps.Move
	stopOrKill(*node, steps.Move) *steps.Move
	plan(steps.Order) *actions.Plan
	hostOrder(steps.Order) actions.HostOrder
	mayStart(n *node, action string) actions.Check
	mayBootstrapLater(n *node, action string) actions.Check

	askOpen() *steps.Move
	askPosition(nodes []*node, means string) *steps.Move
	askMended(steps.Order) *steps.Move
	agreed(steps.Order) bool
	declared(words string) bool
}

// askRead asks to read hosts.
func askRead(nodes []*node, means string) *steps.Move {
	return &steps.Move{
		Kind: steps.Ask, Title: "Read the " + humanize.Agree(len(nodes), "host", "hosts") + " of " + names(nodes),
		Found: rowsOf(nodes), Means: means,
		Agreed:   true,
		Will:     []string{"galeratop reads files and lists processes. Nothing is changed."},
		Question: &steps.Question{Need: steps.NeedRead, Nodes: ids(nodes), Text: "read the " + humanize.Agree(len(nodes), "host", "hosts") + " of " + names(nodes)},
	}
}

// askPosition asks to recover positions, confirmed like any plan that makes no lasting change. If a server just failed
// to report its position, the cause must be fixed first.
func (w *world) askPosition(nodes []*node, means string) *steps.Move {
	if slices.ContainsFunc(nodes, func(n *node) bool { return n.reading.StartFailure != nil }) {
		return w.blockedStart()
	}
	for _, n := range nodes { // a crash recovery writes, and would wait for space
		if m := refuseOwnDisk(n); m != nil {
			m.Node, m.Will = n.ID, append(m.Will, checkAgain)
			return m
		}
	}
	title := "Recover the " + humanize.Agree(len(nodes), "position", "positions") + " of " + names(nodes)
	if w.Session.ReadOnly {
		return refuse(actions.CodeReadOnly, title, "This console is read-only, so it cannot run a server, "+
			"not even briefly.",
			nodes)
	}
	word := "y"
	if w.Session.Production {
		word = w.Session.Cluster
	}
	return &steps.Move{
		Kind: steps.Ask, Title: title, Found: rowsOf(nodes), Means: means,
		Will: []string{
			humanize.Agree(len(nodes), "The", "Each") + " server runs its crash recovery and exits. " +
				"It joins no cluster and takes no clients.",
		},
		Question: &steps.Question{
			Need: steps.NeedPosition, Nodes: ids(nodes), Answers: []string{word},
			Text: "recover the " + humanize.Agree(len(nodes), "position", "positions") + " of " + names(nodes),
		},
	}
}

const codeDeclareLost = "declare-lost"

// askDead asks the operator to declare a node lost.
func (a *reach) askDead(n *node, found []*node, means, risk string) *steps.Move {
	if n.live {
		return a.askSSHName(n)
	}
	words := n.deadWords
	m := &steps.Move{
		Kind: steps.Ask, Node: n.ID, Code: codeDeclareLost, Title: "Is " + n.Name + " permanently lost?",
		Found: rowsOf(found), Means: means,
		Will: []string{
			"Restore access to the host of " + n.Name + ", or start that host, and press Enter to check again.",
			declareIfStopped(n),
		},
		Lost: []string{risk}, GivesUp: []string{n.ID},
		Question: &steps.Question{Need: steps.NeedWords, Nodes: []string{n.ID}, Words: words, Dead: true, Risk: risk, Text: "declare " + n.Name + " lost"},
	}
	if a.hosts.Known() && a.hosts.Transport.Logins != nil && n.state != isStopped { // galeratop has had to guess the name
		m.Will = append(m.Will, "If ssh knows the host by another name, put that name into config.toml: "+
			hostNamesLine(n))
	}
	return m
}

func hostNamesLine(n *node) string { return `host_names = { "` + n.Address + `" = "HOST" }` }

func refuse(code, title, means string, found []*node, do ...string) *steps.Move {
	return &steps.Move{Kind: steps.Refused, Code: code, Title: title, Means: means, Found: rowsOf(found), Will: do}
}

// act turns an order into a plan. A refused plan becomes a refusal; one that waits
// for a declaration becomes the question for it. A server that ignores a normal stop is killed.
func (w *world) act(o steps.Order, m steps.Move) *steps.Move {
	n := w.find(o.Node)
	if w.open != nil && slices.Contains(returns, o.Action) {
		return w.askOpen()
	}
	if n.reading == nil && w.hasHostAccess() && !slices.Contains(overSQL, o.Action) {
		return askRead([]*node{n}, m.Means)
	}
	if o.Action == service.Stop && !n.Up() && n.needsKill() {
		o.Action = service.Kill
		m.Title = "Kill the server of " + n.Name + ", which ignores a normal stop"
	}
	if ask := w.askMended(o); ask != nil {
		return ask
	}
	m.Kind, m.Order, m.Node = steps.Act, &o, o.Node
	m.Plan, m.Implied = w.plan(o), w.impliedWords()
	w.keepNameForKeeping(&m)
	if m.Plan.Refusal() == "" {
		m.Agreed = w.agreed(o) && isHarmless(&m)
		return &m
	}
	if m.Plan.RefusalCode() == service.CodeDonorDamaged && w.hasSoundMember() {
		return damagedMember(w)
	}
	if o.Action == service.Start {
		m.Title = "Start " + n.Name // how it comes back is open
	}
	if asked := m.Plan.Waivers(); len(asked) > 0 {
		return w.declareTogether(w.askWaiver(asked[0], &m), deadPhrases(asked))
	}
	return w.refusePlan(m)
}

// keepNameForKeeping lets the name of a node mean one thing where sides are at stake: that its data is kept. A step
// that closes, stops or holds a node is then confirmed by the name of the cluster.
func (w *world) keepNameForKeeping(m *steps.Move) {
	atStake := w.open != nil || len(w.Choices.Losers) > 0 || w.Choices.Keep != ""
	if atStake && m.Plan.Level == actions.LevelNode && m.Order.Action != service.Start {
		m.Plan.Level, m.Plan.Word = actions.LevelCluster, m.Plan.Cluster
	}
}

// refusePlan returns the refusal of a step's plan, or waits if a transfer that is running may be its cause.
func (ms members) refusePlan(m steps.Move) *steps.Move {
	reason := m.Plan.Refusal()
	m.Kind, m.Means, m.Will, m.Lost, m.GivesUp, m.Covers = steps.Refused, reason, nil, nil, nil, nil
	m.Lossless = false
	m.Code = m.Plan.RefusalCode()
	members := ms.inState(inPrimary)
	if i := slices.IndexFunc(members, (*node).donates); i >= 0 && m.Plan.Refused == "" {
		m.Kind, m.Title, m.Node, m.Order, m.Plan = steps.Watch, "Waiting for "+members[i].Name+" to be Synced: it is a donor", members[i].ID, nil, nil
		m.Code, m.Means = "donor-busy", humanize.Join(reason, "That may change when the transfer is over.")
	}
	return &m
}

// agreed reports whether a step was confirmed together with an earlier one. That covers one incident only: it lapses
// once the node has been back in the group, unless its side was given up.
func (w *world) agreed(o steps.Order) bool {
	at, agreed := w.Choices.Agreed[o]
	n := w.find(o.Node)
	servesNobody := n != nil && (n.awaitsGroup() || n.state == nonPrimary)
	if servesNobody && o.Action == service.Stop && n.abandoned {
		return true // it was declared to stay stopped
	}
	if o.Action == service.RemoveCopy {
		return w.declared(removalWords(w.copyOf(o)))
	}
	if _, stoppedHere := w.Choices.StoppedAt[o.Node]; stoppedHere && o.Action == opHold {
		return true // the stop was confirmed, and the hold only makes it last
	}
	back := n != nil && n.Member.After(at) && !n.fate.GivenUp
	if back && o.Action == service.Stop && n.state == nonPrimary { // it lists itself as a member all along
		back = false
	}
	return agreed && !back && w.At.Sub(at) <= declarationTTL
}

// askWaiver asks for the declaration that a plan waits for.
func (ms members) askWaiver(asked actions.Waiver, m *steps.Move) *steps.Move {
	var about []string // the node that is declared lost
	for _, n := range ms {
		if n.deadWords == asked.Words {
			about = []string{n.ID}
		}
	}
	condition := "If that is true"
	if asked.Deliberate {
		condition = "Fix the cause, and press Enter. To accept the loss instead"
	}
	return &steps.Move{
		GivesUp: about,
		Kind:    steps.Ask, Node: m.Node, Code: "waiver", Title: m.Title + " (confirm a risk first)",
		Found: m.Found, Means: humanize.Sentence(m.Plan.Refusal()),
		Will:     []string{condition + ", type " + quoted(asked.Words) + "."},
		Lost:     []string{asked.Risk},
		Question: &steps.Question{Need: steps.NeedWords, Nodes: about, Words: asked.Words, Dead: asked.Dead, Risk: asked.Risk, Text: "declare it"},
	}
}

// stopOrKill ends a running, unresponsive server that is not worth waiting for.
func (w *world) stopOrKill(n *node, m steps.Move) *steps.Move {
	if kill := (steps.Order{Node: n.ID, Action: service.Kill}); !n.needsKill() && w.agreed(kill) {
		m.Title = "Kill the server of " + n.Name + ", like the one before"
		return w.act(kill, m)
	}
	m.Title = "Stop " + n.Name
	return w.act(steps.Order{Node: n.ID, Action: service.Stop}, m)
}

// byHand shows commands for the operator to run and waits for their effect.
func (a *reach) byHand(code, title, means string, found []*node, commands []steps.ManualCommand) *steps.Move {
	return &steps.Move{
		Kind: steps.Watch, Code: code, Title: title, Found: rowsOf(found), Means: means, ByHand: commands,
		Will: []string{"galeratop waits for the effect. To have galeratop run the commands itself, run: " +
			a.overSSH()},
	}
}

// isHarmless reports whether a step may be agreed to in advance: it gives up no data, and a start is one for an IST.
func isHarmless(m *steps.Move) bool {
	maySST := m.Order.Action == service.Start && m.Code != string(galera.ProspectIST)
	return len(m.GivesUp) == 0 && !maySST
}
