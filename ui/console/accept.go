package console

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// accepter is a feed that waits for approval before connecting to a server known only from the group or a replication
// source.
type accepter interface{ Accept(id string) }

// acceptMode asks whether the password may be sent to such a server.
type acceptMode struct {
	Question
	node  *model.Node
	under Mode
}

// askToAccept prompts for a node that needs approval, and reports whether it needs it.
func (s *Console) askToAccept(id string) bool {
	n := s.Snap.Node(id)
	if _, can := s.Feed.(accepter); !can || n == nil || n.Failure == nil || n.Failure.Kind != model.FailNotAccepted {
		return false
	}
	if s.Opt.ReadOnly {
		s.Notify("read-only mode: accept " + n.Address + " in another console, or with galeratop accept")
		return true
	}
	m := &acceptMode{node: n, under: s.Mode}
	m.Ask(s.Now())
	s.Mode = m
	return true
}

func (m *acceptMode) Press(s *Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "enter" || (k.String() != "esc" && m.TooSoon(s)) {
		return nil
	}
	s.Mode = m.under
	if k.String() != "y" {
		s.Notify("nothing was sent to " + m.node.Address)
		return nil
	}
	s.Feed.(accepter).Accept(m.node.ID)
	s.Notify("connecting to " + m.node.Address + "; it is remembered once it answers")
	return nil
}

func (m *acceptMode) Body(s *Console, width, height int) []string {
	e := &s.Env
	title, why := "Unknown member", []string{
		"The group lists it as a member, but neither the addresses that you gave " +
			"nor wsrep_cluster_address on a trusted server name it.",
		"Anyone who can reach the group's port can join. If this server is not yours, it gets your account's password, and you have an intruder.",
	}
	if by := s.Snap.Node(m.node.FedBy); by != nil {
		title, why = "Unknown replica", []string{
			by.Name + " lists it as its replica, but nothing else does.",
			"Any account that may replicate can register there under any address. If this server is not yours, it gets your account's password.",
		}
	}
	q := draw.Question{
		Word: title, Title: "Connect to " + e.Redact(m.node.Address) + "?", Risk: why[1], Effects: why[:1],
		Prompt: draw.YesOrNo("Is it yours?", "connects"), Early: m.Early,
	}
	return q.Over(e.Kit, s.ViewPane(width, height), width, height)
}

func (m *acceptMode) Footer(s *Console, l *draw.Line) {
	s.KeyHelp(l, Key("y", "connect"), Key("Esc", "back"))
}
