package playbook

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Task is something that people ask of a manager.
type Task int

// The tasks. Not every manager can do each.
const (
	Look       Task = iota // show what it is doing
	Start                  // have a stopped server started
	Restart                // have a server stopped and started
	Hold                   // have a server stopped, and kept so
	Release                // end that
	Rebuild                // have a node rejoin by SST
	Force                  // have a node bootstrapped
	Unforce                // take back what Force has left behind
	Suspend                // have it leave the servers alone
	Resume                 // give control back
	Rejoin                 // have a node that the manager keeps bootstrapping join the others instead
	RestartAll             // have several servers stopped and started at the same time
	Retry                  // have it begin the present step of its recovery anew
	wake                   // run it again on a host where it does not
	lookForPod             // show why a pod is not made
	makePod                // have a pod made that was refused
)

// Command is a line for someone to type.
type Command struct{ Where, Line, Why string }

// DataDir stands for the data directory in a line: only the host of a stopped server tells where that is.
const DataDir = "DATADIR"

// template is a command with placeholders. It is given once for each node, unless that would only repeat it.
type template struct {
	task      Task
	line, why string
}

// Commands returns how the nodes' manager is asked to do a task; nil if it has no way to. The nodes share one manager.
// A name that is unknown, or that a shell or a program could misread, is left as a word in capitals.
func Commands(task Task, nodes ...*model.Node) []Command {
	if len(nodes) == 0 || nodes[0].Manager == nil {
		return nil
	}
	task = taskFor(task, nodes[0])
	var out []Command
	for _, t := range templatesOf(nodes[0].Manager) {
		for i := 0; t.task == task && i < len(nodes); i++ {
			if strings.Contains(t.line, "{holders}") && holders(nodes) == "" {
				continue
			}
			fill := placeholders(nodes[i], nodes)
			c := Command{Where: nodes[i].Name, Line: fill.Replace(t.line), Why: fill.Replace(t.why)}
			if inPods(nodes[i].Manager.Kind) {
				c.Where = "this machine"
			}
			if !slices.ContainsFunc(out, func(o Command) bool { return o.Line == c.Line }) {
				out = append(out, c)
			}
		}
	}
	return out
}

// taskFor returns what a task comes to in the state of a node.
func taskFor(task Task, n *model.Node) Task {
	switch m := n.Manager; {
	case task == Start && m.Kind == model.ManagerPacemaker && m.Member == "":
		return wake // it has not even told its name for the node
	case task == Start && n.Pod != nil && n.Pod.Refused != "":
		return makePod
	case task == Start && n.Pod != nil && n.Pod.Gone:
		return lookForPod
	case task == Resume && m.Activity == model.ManagerStopped && !m.Suspended && !m.Recovering:
		return wake
	}
	return task
}

// Line returns the commands of a task for one node, to be quoted in a sentence.
func Line(task Task, n *model.Node) string {
	commands := Commands(task, n)
	lines := make([]string, len(commands))
	for i, c := range commands {
		lines[i] = c.Line
	}
	return strings.Join(lines, "; ")
}

func templatesOf(m *model.Manager) []template {
	switch m.Kind {
	case model.ManagerPacemaker:
		if !Elects(m) {
			return pacemaker
		}
		return slices.Concat(pacemaker, galeraAgent)
	case model.ManagerMariaDBOperator:
		if m.Recovering || m.Activity == model.ManagerStopped {
			return slices.Concat(mariadbOperator, operatorProcess, pods)
		}
		return slices.Concat(mariadbOperator, pods)
	case model.ManagerPerconaOperator:
		return slices.Concat(perconaOperator, pods)
	case model.ManagerBitnami:
		return slices.Concat(bitnami, pods)
	}
	return nil
}

// volumePrefixes are what the name of the claim for a pod's data directory begins with.
var volumePrefixes = map[model.ManagerKind]string{
	model.ManagerMariaDBOperator: "storage-", model.ManagerPerconaOperator: "datadir-", model.ManagerBitnami: "data-",
}

func placeholders(n *model.Node, all []*model.Node) *strings.Replacer {
	m := n.Manager
	members, volumes := make([]string, len(all)), make([]string, len(all))
	for i, o := range all {
		members[i], volumes[i] = member(o.Manager), volumePrefixes[m.Kind]+member(o.Manager)
		if m.Kind == model.ManagerMariaDBOperator { // with an order to bootstrap left in it, the empty pod would found a cluster
			volumes[i] += " galera-" + members[i]
		}
	}
	kubectl, helm := "kubectl", "helm"
	if m.Context != "" {
		kubectl, helm = kubectl+" --context="+quoted(m.Context), helm+" --kube-context="+quoted(m.Context)
	}
	namespace, resource := " -n "+name(m.Namespace, "NAMESPACE"), name(m.Resource, "RESOURCE")
	itsNamespace, operator, found := strings.Cut(m.Deployment, "/")
	return strings.NewReplacer(
		"{its namespace}", name(itsNamespace, "ITS_NAMESPACE"), "{operator}", name(operator, "mariadb-operator"),
		"{find operator}", when(!found, "; get deployment -A shows its namespace and name"),
		"{holders}", holders(all), "{set}", name(m.Member[:max(strings.LastIndex(m.Member, "-"), 0)], "STATEFULSET"),
		"{node}", n.Name, "{member}", member(m), "{members}", strings.Join(members, " "), "{volumes}", strings.Join(volumes, " "),
		"{kubectl}", kubectl+namespace, "{helm}", helm+namespace, "{kubectl anywhere}", kubectl,
		"{resource}", resource, "{primitive}", name(m.Primitive, "RESOURCE"), "{release}", strings.TrimSuffix(resource, "-mariadb-galera"),
		"{ordinal}", name(m.Member[strings.LastIndex(m.Member, "-")+1:], "NUMBER"),
	)
}

func holders(nodes []*model.Node) string {
	var all []string
	for _, n := range nodes {
		if n.Pod == nil {
			continue
		}
		for holder := range strings.FieldsSeq(n.Pod.Holders) {
			all = append(all, name(holder, "POD"))
		}
	}
	return strings.Join(all, " ")
}

func member(m *model.Manager) string {
	if inPods(m.Kind) {
		return name(m.Member, "POD")
	}
	return name(m.Member, "NODE")
}

// name returns text if it is safe as an argument, and inside JSON in single quotes.
func name(text, otherwise string) string {
	if strings.HasPrefix(text, "-") || !madeOf(text, "-._") {
		return otherwise
	}
	return text
}

// quoted returns text as one word for a POSIX shell.
func quoted(text string) string { return quote.Shell(model.Printable(text, 300)) }

// madeOf reports whether text has only ASCII letters, digits and the given signs, and is not empty.
func madeOf(text, signs string) bool {
	return text != "" && strings.Trim(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"+signs) == ""
}
