package panes

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/ui/console"
)

// filesMsg carries the contents of the option files.
type filesMsg struct {
	files []inventory.NodeOptions
	pane  *Configuration // set if that has read them unasked
}

// filesInterval is how often the open pane reads the option files.
const filesInterval = 10 * time.Second

var _ console.Fetcher = (*Configuration)(nil)

// Next reads the option files from time to time, so that the pane says what the next restart would change.
func (p *Configuration) Next(s *console.Console) tea.Cmd {
	if s.Opt.Files == nil || p.readsFiles || s.Rewound ||
		s.Now().Sub(p.filesRead) < filesInterval || len(s.Snap.Nodes) == 0 {
		return nil
	}
	p.readsFiles = true
	ctx, files, nodes := s.Ctx, s.Opt.Files, model.NodesWhere(s.Snap.Nodes, (*model.Node).Up)
	return func() tea.Msg { return filesMsg{files.Files(ctx, nodes), p} }
}

// WhyNoFiles returns why the option files cannot be read, or "".
func WhyNoFiles(o *console.Options) string {
	switch {
	case o.Files != nil:
		return ""
	case o.Demo == "" && o.Runner == nil:
		return console.IsRecording
	}
	return "cannot run commands on the nodes' hosts: " + access.UseSSH
}

// readFiles reads the option files on all hosts.
func readFiles(s *console.Console) tea.Cmd {
	ctx, files, nodes := s.Ctx, s.Opt.Files, s.Snap.Nodes
	s.Notify("reading the option files on the hosts")
	return func() tea.Msg { return filesMsg{files: files.Files(ctx, nodes)} }
}

// Apply stores the result. A failed read replaces earlier contents, so stale values are never shown as current.
func (m filesMsg) Apply(s *console.Console) bool {
	read := m.files
	if s.Files == nil {
		s.Files = make(map[string]*inventory.NodeOptions, len(read))
	}
	var failed []string
	for i := range read {
		r := &read[i]
		s.Files[r.Node] = r
		if n := s.Snap.Node(r.Node); n != nil && !r.Options.Known() {
			failed = append(failed, n.Name+": "+r.Options.Unknown)
		}
	}
	s.Pane().Refresh()
	if m.pane != nil {
		m.pane.readsFiles, m.pane.filesRead = false, s.Now()
		return true
	}
	s.Message = "compared with the option files of " + humanize.Count(len(read)-len(failed), "node")
	if len(failed) > 0 {
		s.Message += "; not read: " + model.Printable(strings.Join(failed, "; "), 300)
	}
	return true
}
