package variables

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// ConfigLines are the lines that persist a setting, with the nodes they apply to.
type ConfigLines struct {
	Nodes []*model.Node
	Path  string // of the option file that sets it, if the server reports it
	settings.Snippets
	// Unread means that the option files were not read, so a list has the provider options that the nodes run with.
	Unread bool
	// Manager is the program that manages the files, which needs no lines for the others; "" if none is known.
	Manager string
}

// PersistCurrent returns the lines that persist the nodes' running values. files holds the option files that were read,
// by node ID.
func PersistCurrent(nodes []*model.Node, name string, files map[string]*inventory.NodeOptions) []ConfigLines {
	return groupLines(nodes, canonical(name), files, func(n *model.Node) (string, bool) {
		a, _, ok := settings.AssignmentOf(n, canonical(name))
		return a.Value, ok
	})
}

// PersistPlan returns the lines that persist a plan's value where it does not do so itself: on the nodes that have the
// value, or on all if that needs a restart. It returns nil for other kinds of plan.
func PersistPlan(s *model.Snapshot, p *actions.Plan, files map[string]*inventory.NodeOptions) []ConfigLines {
	subject, ok := p.Subject.(*settingSubject)
	if !ok || subject.files != nil || len(subject.edits) > 0 {
		return nil
	}
	nodes := settingNodes(galera.ClusterOf(s, subject.anchorNode()), subject)
	lines := groupLines(nodes, subject.name, files, func(n *model.Node) (string, bool) {
		switch t := subject.target(n.ID); {
		case subject.restarts:
			return subject.edit(n).Value, true
		case t == nil:
			return "", false
		case t.sent && (subject.undo || !settings.Agrees(subject.name, t.got, t.to)): // it is not what was typed
			return t.got, t.known
		case t.sent:
			return subject.edit(n).Value, t.known
		default:
			return t.to, settings.Equivalent(subject.name, t.was, t.to)
		}
	})
	for i := range lines {
		lines[i].Manager = subject.manager
	}
	return lines
}

func groupLines(nodes []*model.Node, name string, files map[string]*inventory.NodeOptions, value func(*model.Node) (string, bool)) []ConfigLines {
	var out []ConfigLines
	for _, n := range nodes {
		v, ok := value(n)
		if !ok || !settings.HasOption(name) {
			continue
		}
		lines := ConfigLines{Nodes: []*model.Node{n}, Path: optionFilePath(n, name)}
		var written map[string]string
		if w := files[n.ID]; w != nil && w.Options.Known() {
			written = w.Options.Value.Values
		} else if settings.IsOption(name) {
			written, lines.Unread = map[string]string{settings.ProviderList: settings.GivenOptions(n)}, true
		}
		lines.Snippets = settings.SnippetsFor(name, v, written)
		if i := slices.IndexFunc(out, func(o ConfigLines) bool { return o.same(&lines) }); i >= 0 {
			out[i].Nodes = append(out[i].Nodes, n)
			continue
		}
		out = append(out, lines)
	}
	return out
}

func optionFilePath(n *model.Node, name string) string {
	if settings.IsOption(name) {
		name = settings.ProviderList
	}
	if s := n.Sample.Slow.Settings; s != nil {
		return s.Rows[name].Path
	}
	return ""
}

func (l *ConfigLines) same(o *ConfigLines) bool {
	return l.Path == o.Path && l.Unread == o.Unread && slices.Equal(l.OptionFile, o.OptionFile)
}

// Text renders the lines for pasting, with a comment above each format.
func (l *ConfigLines) Text() string {
	var b strings.Builder
	head := "# " + actions.Names(l.Nodes)
	if l.Path != "" {
		head += ", " + l.Path
	}
	b.WriteString(head + "\n")
	if l.Unread {
		b.WriteString("# this replaces their wsrep_provider_options; the other options are those that they run with\n")
	}
	for _, part := range []struct {
		manager, about string
		lines          []string
	}{
		{"", "option file", l.OptionFile},
		{"Puppet", "Hiera, for puppetlabs-mysql", l.Hiera},
		{"Ansible", "Ansible, in the variables of the role that writes the section", l.Ansible},
	} {
		if l.Manager == "" || part.manager == "" || part.manager == l.Manager {
			b.WriteString("# " + part.about + "\n" + strings.Join(part.lines, "\n") + "\n")
		}
	}
	return b.String()
}
