package recovery

import (
	"context"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// reach has the questions and the advice for hosts that cannot be read, or be acted on.
type reach struct {
	members
	hosts *inventory.Hosts
}

// One closed port says nothing about the other members. Before a bootstrap is planned or printed, it must be known who
// they are, and that none of them runs.

func (w *world) anyInGroup() bool {
	return len(w.primaries) > 0 || len(w.inState(inPrimary, isJoining, nonPrimary)) > 0
}

func (ms members) reachesAllHosts() bool {
	return !slices.ContainsFunc(ms, func(n *node) bool { return !n.reachable })
}

// overSSH returns the command that gives this recovery access to all hosts and servers. ssh is most likely to know a
// name.
func (a *reach) overSSH() string {
	var addresses []string
	for _, n := range a.members {
		if login := a.loginOf(n); login != "" {
			return access.Command("recover", net.JoinHostPort(login, ""))
		}
		addresses = slices.Concat(addresses, []string{n.Address}, n.Aliases)
		for _, p := range slices.Concat(n.Peers(), n.peersInFiles()) {
			addresses = append(addresses, p.String())
		}
	}
	addresses = slices.DeleteFunc(addresses, path.IsAbs)
	if awake := slices.DeleteFunc(slices.Clone(addresses), a.mayBeOff); len(awake) > 0 {
		addresses = awake
	}
	named := slices.IndexFunc(addresses, func(address string) bool { return net.ParseIP(hostport.Host(address)) == nil })
	return access.Command("recover", append(addresses, "")[max(named, 0)])
}

// mayBeOff reports whether an address is that of a host from which nothing comes back, not even a refusal.
func (a *reach) mayBeOff(address string) bool {
	return slices.ContainsFunc(a.members, func(n *node) bool {
		refuses := n.Failure != nil && n.Failure.Kind == model.FailRefused
		unseen := n.state == unread || n.state == unreadable
		return unseen && !refuses && n.hasHost(hostport.Host(address))
	})
}

// peersInFiles returns the members that the option files list, if they were read.
func (n *node) peersInFiles() []model.Peer {
	if n.reading == nil || n.reading.State == nil {
		return nil
	}
	return model.Peers(n.reading.State.Options.Value.Values["wsrep_cluster_address"], model.GroupPort)
}

// loginOf returns the name by which --ssh has reached a node's host, as it was typed; "" if there is none.
func (a *reach) loginOf(n *node) string {
	if !a.hosts.Known() || a.hosts.Transport.Logins == nil || (!n.Up() && n.state != isStopped) {
		return ""
	}
	if login, _ := a.hosts.Of(n.Node); access.Host(login) == login {
		return login
	}
	return ""
}

// loginLike returns the likely login for the host of another node: admin@db1.shop leads to admin@db2.shop.
func loginLike(login, own, other string) string {
	at := strings.LastIndex(login, "@") + 1
	label, _, _ := strings.Cut(login[at:], ".")
	if label != own || strings.Contains(other, ".") {
		return login[:at] + other
	}
	return login[:at] + other + login[at+len(label):]
}

// offerSSH adds the way out of a refusal or a question that may only come from what cannot be read from here.
func (a *reach) offerSSH(m *steps.Move) {
	unseen := func(n *node) bool {
		needsLogin := n.Failure != nil && n.Failure.Kind == model.FailAccess && a.sshGivesLogin()
		closed := needsLogin || !n.reachable
		return closed && !n.Up() && n.Pod == nil
	}
	stops := m.Kind == steps.Refused || m.Kind == steps.Ask
	if !stops || !slices.ContainsFunc(a.members, unseen) {
		return
	}
	command := a.overSSH()
	if !slices.ContainsFunc(m.Will, func(line string) bool { return strings.Contains(line, command) }) {
		m.Will = append(slices.Clip(m.Will), "To let galeratop read all hosts, run: "+command)
	}
}

func (a *reach) sshGivesLogin() bool {
	return !a.hosts.Known() || (a.hosts.Transport.Logins == nil && !a.hosts.Transport.InContainer())
}

// loginAdvice is for a server that refuses the login.
func (a *reach) loginAdvice() string {
	if !a.sshGivesLogin() {
		return "To give a password or another account, run recover again with -p or -u."
	}
	return "With ssh and sudo, no account is needed: " + a.overSSH()
}

// unaccounted keeps a part of the cluster from being taken for a full crash.
func unaccounted(w *world) *steps.Move {
	if m := w.askFormerMembers(); m != nil || w.anyInGroup() {
		return m
	}
	if w.Looking {
		return &steps.Move{Kind: steps.Watch, Code: "discovering", Title: "Looking for the other members"}
	}
	running := slices.DeleteFunc(w.withIDs(w.listening), func(n *node) bool {
		return n.state != unreadable && (n.state != unread || w.hasHostAccess())
	})
	if len(running) > 0 {
		return w.reach.awaitUnseen(running)
	}
	n := w.members[0]
	if unseen := !n.reachable || n.state == unreadable; len(w.members) > 1 || n.Belongs() || !unseen {
		return nil
	}
	return refuse("members-unknown", "Only "+n.Name+" is known, and it does not answer",
		"The other members may be running. A bootstrap would then make a second cluster.", w.members,
		"Let galeratop read the hosts, starting from any member: "+w.reach.overSSH(),
		"You can also name all members: galeratop recover HOST HOST HOST")
}

// askFormerMembers handles a node that knows no other, as after a start with an empty gcomm://, although its log does.
func (w *world) askFormerMembers() *steps.Move {
	alone := len(w.members) == 1 && w.members[0].Pod == nil
	if !alone || w.Looking || w.Choices.OthersStopped {
		return nil
	}
	n := w.members[0]
	others := n.log.Company()
	hostFirst := (n.state == unread && w.hasHostAccess()) || newCrash(w).stopArbitrators() != nil
	if len(others) <= w.Arbitrators || w.declared(allStoppedWords) || hostFirst {
		return nil
	}
	return w.reach.askOtherMembers("Only "+n.Name+" is known, but its error log shows it was in a cluster with "+
		humanize.Some(others)+".", others)
}

// askOtherMembers asks for the rest of a cluster of which one node is known. others are their names, if a log has them.
func (a *reach) askOtherMembers(means string, others []string) *steps.Move {
	const risk = "If another member runs, there are two clusters, and the writes of one of them will be lost."
	title, words := "Look at "+humanize.Some(others)+" too", append(make([]string, 0, len(others)+1), a.overSSH())
	for _, name := range others {
		words = append(words, access.Host(loginLike(a.loginOf(a.members[0]), a.members[0].OwnName(), name)))
	}
	if len(others) == 0 {
		title, words = "Look at the other nodes too", append(words, "HOST HOST")
	}
	return &steps.Move{
		Kind: steps.Ask, Code: "former-members", Name: membersUnknown, Title: title, Found: rowsOf(a.members), Means: means,
		Will: []string{
			"Name the hosts of the other members: " + strings.Join(words, " "),
			"If they are permanently gone, type " + quoted(allStoppedWords) + ".",
		},
		Lost: []string{risk},
		Question: &steps.Question{
			Need: steps.NeedWords, Words: allStoppedWords, Risk: risk, Text: "declare that no other member runs",
		},
	}
}

const membersUnknown = "Not all members of the cluster are known"

// awaitUnseen handles members that run, although neither their servers nor their hosts can be asked.
func (a *reach) awaitUnseen(running []*node) *steps.Move {
	asks, stops := make([]steps.ManualCommand, 0, 2*len(running)), make([]steps.ManualCommand, 0, len(running))
	for _, n := range running {
		asks = append(asks, steps.ManualCommand{
			Node: n.Name, Line: `mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'"`, Why: "Primary: the cluster is running",
		})
		stops = append(stops, steps.ManualCommand{
			Node: n.Name, Line: "timeout 30 systemctl stop mariadb || systemctl kill -s KILL mariadb", Optional: true,
			Why: "only if none is Primary and its log shows no progress; a server that waits for others ignores a stop. " +
				"For an arbitrator: systemctl stop garb",
		})
	}
	m := a.byHand("member-running", "Waiting for "+names(running)+": the group port is open, but SQL is not",
		"A server or an arbitrator runs there. It may be starting, or be Primary for clients that can reach it.",
		a.members, append(asks, stops...))
	m.Name = "Members are running, but cannot be queried"
	return m
}

// probeTimeout bounds a connection to a group port.
const probeTimeout = time.Second

// probeGroupPorts notes which of the nodes listen that cannot be read otherwise. That matters only without a Primary
// one.
func (a *Assistant) probeGroupPorts(ctx context.Context) {
	e, err := a.Evidence()
	if err != nil || a.Hosts == nil || a.Hosts.Dial == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	w := newWorld(e)
	open := make([]string, len(w.members))
	var all safe.Group
	for i, n := range w.members {
		if unseen := n.state == unreadable || !w.hasHostAccess(); !unseen || n.Up() || w.anyInGroup() {
			continue
		}
		all.Go(func() {
			place := model.Peer{Host: hostport.Host(n.Address), Port: n.GroupPort()}
			if conn, err := a.Hosts.Dial(ctx, "tcp", place.String()); err == nil {
				open[i] = n.ID
				_ = conn.Close()
			}
		})
	}
	all.Wait()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.listening = open
}

// askUnreadable asks whether a node is lost, unless galeratop is only not let in, or has reached another machine.
func (a *reach) askUnreadable(n *node, found []*node, means, risk string) *steps.Move {
	if n.live {
		return a.askSSHName(n)
	}
	if m := refuseFailedCommand(n, found); m != nil {
		return m
	}
	if n.hostIsSilent() {
		return a.askDead(n, found, means, risk)
	}
	m := orWithout(n, refuse("no-access", "Give galeratop access to the host of "+n.Name, means, found,
		fixAndRetry+" galeratop doctor --details lists what is missing."))
	m.Node, m.Lost, m.Question.Risk = n.ID, []string{risk}, risk
	return m
}

// hasContainer reports whether a runtime has shown the node's container. In a crash loop, commands in it still fail.
func hasContainer(r *inventory.Reading) bool {
	return r.ServiceErr == nil && r.Service != nil && r.Service.Init == operations.NoInit
}

// hindered handles a failure of galeratop's own, which says nothing about any node.
func hindered(w *world) *steps.Move {
	if w.hindrance == "" {
		return nil
	}
	return refuse("own-failure", "The positions were not recovered", w.hindrance, nil, fixAndRetry)
}

// retiredRows names the former members that the recovery leaves alone.
func (w *world) retiredRows() (rows []model.Evidence) {
	for _, r := range w.Retired {
		rows = append(rows, row(r.Name, "left out", r.Why()))
	}
	return rows
}
