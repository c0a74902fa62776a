package doctor

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// WriteText writes the results for people. A gap that an earlier node has too is explained only once.
func WriteText(w io.Writer, nodes []Node) error {
	var b strings.Builder
	for i, n := range nodes {
		fmt.Fprintf(&b, "%s (%s)\n", n.Name, n.Address)
		for _, c := range n.Checks {
			same := func(other Check) bool { return reflect.DeepEqual(c, other) }
			first := slices.IndexFunc(nodes[:i], func(earlier Node) bool { return slices.ContainsFunc(earlier.Checks, same) })
			if first >= 0 && c.Status != OK {
				fmt.Fprintf(&b, "  %-9s %s: as on %s\n", c.Status, c.Text, nodes[first].Name)
				continue
			}
			fmt.Fprintf(&b, "  %-9s %s\n", c.Status, c.Text)
			details(&b, "lacking", c.Without)
			if c.Fix.First != "" {
				details(&b, "first", []string{c.Fix.First})
			}
			details(&b, "run", c.Fix.SQL)
			details(&b, "[mysqld]", c.Fix.Options)
			details(&b, "sudoers", c.Fix.Sudoers)
			if c.Fix.Advice != "" {
				details(&b, "advice", []string{c.Fix.Advice})
			}
		}
		b.WriteByte('\n')
	}
	fmt.Fprintf(&b, "%d ok, %d missing, %d unknown, %d optional. Nothing was changed.\n",
		Count(nodes, OK), Count(nodes, Missing), Count(nodes, Unknown), Count(nodes, Optional))
	_, err := io.WriteString(w, b.String())
	return err
}

// details labels only the first line, so that the others can be copied as they are.
func details(b *strings.Builder, label string, lines []string) {
	for _, line := range lines {
		fmt.Fprintf(b, "%12s%-9s %s\n", "", label, line)
		label = ""
	}
}
