package ui

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

func TestReferenceOfKeys(t *testing.T) {
	s := staticShell(t, settledCluster(), console.Options{}, 3)
	var rows []string
	panesWith, titles := map[string][]string{}, map[string]string{}
	note := func(pane, name string, keys []console.Action) {
		titles[pane] = pane + " " + name
		for _, a := range keys {
			row := keyRow(&a)
			if row == "" || onlyMoves(&a) || slices.Contains(panesWith[row], pane) {
				continue
			}
			if panesWith[row] == nil {
				rows = append(rows, row)
			}
			panesWith[row] = append(panesWith[row], pane)
		}
	}
	for i := range s.Panes {
		s.Show(i)
		note(registry[i].key, registry[i].name, s.actions())
	}
	toggleTopology(&s.Console)
	note("O", "Topology", slices.Concat(s.Pane().Keys(), dialogs.NodeKeys(&s.Console)))

	var every, several string
	own := map[string]string{}
	for _, row := range rows {
		switch panes := panesWith[row]; {
		case len(panes) >= len(s.Panes):
			every += row
		case len(panes) > 1:
			several += strings.TrimSuffix(row, "\n") + " " + strings.Join(panes, " ") + " |\n"
		default:
			own[panes[0]] += row
		}
	}
	var text strings.Builder
	text.WriteString("## In every pane\n\n" + docpage.Head("key", "does") + every + "\n")
	text.WriteString("## In several panes\n\n" + docpage.Head("key", "does", "panes") + several + "\n")
	for _, pane := range slices.Sorted(maps.Keys(own)) {
		text.WriteString("## " + titles[pane] + "\n\n" + docpage.Head("key", "does") + own[pane] + "\n")
	}
	text.WriteString("## Function keys\n\n" + docpage.Head("as in htop", "is"))
	for _, name := range slices.SortedFunc(maps.Keys(functionKeys), func(a, b string) int {
		return cmp.Or(len(a)-len(b), strings.Compare(a, b))
	}) {
		text.WriteString(docpage.Row(docpage.Code(strings.ToUpper(name)), docpage.Code(string(functionKeys[name]))))
	}
	docpage.Keep(t, "../docs/reference/keys.md", "keys", text.String(), *update)
}

func TestReferenceOfColumns(t *testing.T) {
	rows := make([]string, len(registry))
	// Some columns apply only with balancers, host access, replication or deadlocks.
	replicas := cluster(2).with(func(_ uint64, n *model.Node) {
		withHost(n)
		n.Listed, n.Sample.Server.WsrepOn, n.Sample.Status = false, model.Off, model.Status{}
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Receives: model.On, Applies: model.On}}}
	})
	for _, w := range []*world{settledCluster(), behindHAProxy(0), incident(), losing(cluster(3)), replicas} {
		s := staticShell(t, w, console.Options{}, 3)
		for i := range s.Panes {
			s.Show(i)
			pane, describes := s.Pane().(console.Describer)
			if !describes {
				continue
			}
			for _, c := range pane.Describe() {
				row := docpage.Row(docpage.Code(c[0]), docpage.Plain(c[1]))
				if strings.TrimSpace(c[0]) != "" && !strings.Contains(rows[i], docpage.Plain(c[1])+" |") {
					rows[i] += row
				}
			}
		}
	}
	var text strings.Builder
	for i, table := range rows {
		title := "## " + registry[i].key + " " + registry[i].name
		text.WriteString(title + "\n\n" + docpage.Head("column", "shows") + table + "\n")
	}
	docpage.Keep(t, "../docs/reference/columns.md", "columns", text.String(), *update)
}

// onlyMoves reports whether a key moves the cursor of a list, which the page says once.
func onlyMoves(a *console.Action) bool {
	return slices.ContainsFunc(a.Binding.Keys(), func(k string) bool {
		return slices.Contains([]string{"up", "down", "ctrl+u", "ctrl+d", "pgup", "pgdown", "home", "end"}, k)
	})
}

// keyRow returns "" for what only the palette offers.
func keyRow(a *console.Action) string {
	names := make([]string, len(a.Binding.Keys()))
	for i, k := range a.Binding.Keys() {
		if letter, ok := strings.CutPrefix(k, "ctrl+"); ok {
			k = "Ctrl-" + strings.ToUpper(letter)
		}
		names[i] = docpage.Code(console.KeyName(k))
	}
	if len(names) == 0 {
		return ""
	}
	return docpage.Row(strings.Join(names, " "), docpage.Plain(a.Binding.Help().Desc))
}
