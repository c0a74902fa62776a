package variables

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// ConfigLines are the lines that persist a setting, with the nodes they apply to.
type ConfigLines struct {
	Nodes []*model.Node
	Path  string // of the option file that sets it, if the server reports it
	settings.Snippets
}

// PersistCurrent returns the lines that persist the nodes' running values. files holds the option files that were read,
// by node ID.
func PersistCurrent(nodes []*model.Node, name string, files map[string]*inventory.NodeOptions) []ConfigLines {
	return groupLines(nodes, canonical(name), files, func(n *model.Node) (string, bool) {
		a, _, ok := settings.AssignmentOf(n, canonical(name))
		return a.Value, ok
	})
}

// PersistPlan returns the lines that persist the values that a plan set and read back. It skips unchanged nodes, and
// returns nil for other kinds of plan.
func PersistPlan(s *model.Snapshot, p *actions.Plan, files map[string]*inventory.NodeOptions) []ConfigLines {
	subject, ok := p.Subject.(*settingSubject)
	if !ok {
		return nil
	}
	var nodes []*model.Node
	got := make(map[string]string)
	for i := range subject.targets {
		t := &subject.targets[i]
		if n := s.Node(t.node); n != nil && t.sent && t.known {
			nodes = append(nodes, n)
			got[n.ID] = t.got
		}
	}
	return groupLines(nodes, subject.name, files, func(n *model.Node) (string, bool) { return got[n.ID], true })
}

func groupLines(nodes []*model.Node, name string, files map[string]*inventory.NodeOptions, value func(*model.Node) (string, bool)) []ConfigLines {
	var out []ConfigLines
	for _, n := range nodes {
		v, ok := value(n)
		if !ok {
			continue
		}
		server := serverName(n, name)
		lines := ConfigLines{Nodes: []*model.Node{n}, Path: optionFilePath(n, server)}
		if server == "wsrep_provider_options" {
			server = name
		}
		var written map[string]string
		if w := files[n.ID]; w != nil && w.Options.Known() {
			written = w.Options.Value.Values
		}
		lines.Snippets = settings.SnippetsFor(server, v, written)
		if i := slices.IndexFunc(out, func(o ConfigLines) bool { return o.same(&lines) }); i >= 0 {
			out[i].Nodes = append(out[i].Nodes, n)
			continue
		}
		out = append(out, lines)
	}
	return out
}

func optionFilePath(n *model.Node, server string) string {
	if s := n.Sample.Slow.Settings; s != nil {
		return s.Rows[server].Path
	}
	return ""
}

func (l *ConfigLines) same(o *ConfigLines) bool {
	return l.Path == o.Path && l.Partial == o.Partial && slices.Equal(l.OptionFile, o.OptionFile)
}

// Text renders the lines for pasting, with a comment above each format.
func (l *ConfigLines) Text() string {
	var b strings.Builder
	head := "# " + actions.Names(l.Nodes)
	if l.Path != "" {
		head += ", " + l.Path
	}
	b.WriteString(head + "\n")
	if l.Partial {
		b.WriteString("# the option files were not read: add this to their existing wsrep_provider_options, do not replace them\n")
	}
	for _, part := range []struct {
		about string
		lines []string
	}{
		{"option file", l.OptionFile},
		{"Hiera, for puppetlabs-mysql", l.Hiera},
		{"Ansible, in the variables of the role that writes the section", l.Ansible},
	} {
		b.WriteString("# " + part.about + "\n" + strings.Join(part.lines, "\n") + "\n")
	}
	return b.String()
}
