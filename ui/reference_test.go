package ui

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

func TestReferenceOfKeys(t *testing.T) {
	s := staticShell(t, settledCluster(), console.Options{}, 3)
	rows := make([][]string, len(s.Panes))
	panesWith := map[string]int{}
	for i := range s.Panes {
		s.Show(i)
		for _, a := range s.actions() {
			if row := keyRow(&a); row != "" && !onlyMoves(&a) && !slices.Contains(rows[i], row) {
				rows[i] = append(rows[i], row)
				panesWith[row]++
			}
		}
	}
	section := func(title string, rows []string, shared bool) string {
		rows = slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return (panesWith[row] == len(s.Panes)) != shared })
		if len(rows) == 0 {
			return ""
		}
		return "## " + title + "\n\n" + docpage.Head("key", "does") + strings.Join(rows, "") + "\n"
	}
	var text strings.Builder
	text.WriteString(section("In every pane", rows[0], true))
	for i := range rows {
		text.WriteString(section(registry[i].key+" "+registry[i].name, rows[i], false))
	}
	toggleTopology(&s.Console)
	var own []string
	for _, a := range slices.Concat(s.Pane().Keys(), dialogs.NodeKeys(&s.Console)) {
		if !onlyMoves(&a) {
			own = append(own, keyRow(&a))
		}
	}
	text.WriteString("## O Topology\n\n" + docpage.Head("key", "does") + strings.Join(own, "") + "\n")
	text.WriteString("## Function keys\n\n" + docpage.Head("as in htop", "is"))
	for _, name := range slices.SortedFunc(maps.Keys(functionKeys), func(a, b string) int {
		return cmp.Or(len(a)-len(b), strings.Compare(a, b))
	}) {
		text.WriteString(docpage.Row(docpage.Code(strings.ToUpper(name)), docpage.Code(string(functionKeys[name]))))
	}
	docpage.Keep(t, "../docs/reference/keys.md", "keys", text.String(), *update)
}

// onlyMoves reports whether a key pages or jumps in a list, which the page says once.
func onlyMoves(a *console.Action) bool {
	return slices.ContainsFunc(a.Binding.Keys(), func(k string) bool {
		return slices.Contains([]string{"pgup", "pgdown", "home", "end"}, k)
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
