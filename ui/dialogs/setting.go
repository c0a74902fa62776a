package dialogs

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
)

// settingProposal is the change of a setting, awaiting confirmation. It offers to write the value to the hosts.
type settingProposal struct {
	ChangeProposal
	order variables.Order
	files variables.Files // nil until they are read
	// needsFiles is false without host access, and asked is set once the hosts are being read.
	needsFiles, asked bool
	choice, planned   int // of choices; First is that of planned
	lines             []variables.ConfigLines
	env               *console.Env
}

var (
	_ hostReader = (*settingProposal)(nil)
	_ chooser    = (*settingProposal)(nil)
	_ printer    = (*settingProposal)(nil)
	_ Annotator  = (*settingProposal)(nil)
)

// The choices of a settingProposal.
const (
	inFiles = iota
	byHand
)

// ProposeSetting opens the dialog that changes a setting.
func ProposeSetting(s *console.Console, o variables.Order) {
	Propose(s, &settingProposal{
		ChangeProposal: ChangeProposal{Node: o.Node, Session: s.Session(), ExtraDemand: model.SubjectSettings},
		order:          o, env: &s.Env, needsFiles: s.WhyNoFiles == "" && s.Opt.Runner != nil && settings.HasOption(o.Name),
	})
}

func (p *settingProposal) Pending() string {
	if p.needsFiles && p.files == nil {
		return "reading the option files on the hosts; this changes nothing"
	}
	return ""
}

func (p *settingProposal) Next(s *console.Console) tea.Cmd {
	if !p.needsFiles || p.asked {
		return nil
	}
	p.asked = true
	ctx, runner, order := s.Ctx, s.Opt.Runner, p.order
	return func() tea.Msg { return settingFiles{p, variables.ReadFiles(ctx, runner, order)} }
}

// settingFiles is the reply to Next.
type settingFiles struct {
	of    *settingProposal
	files variables.Files
}

// Apply presets the lines of whoever manages the files.
func (m settingFiles) Apply(s *console.Console) bool {
	p := m.of
	p.files, p.needsFiles = m.files, len(m.files) > 0
	if p.order.Manager = p.files.Manager().Name; p.order.Manager != "" {
		p.choice = byHand
	}
	if d, ok := s.Mode.(*DialogMode); ok && d.Proposal == proposal(p) {
		d.OnSnapshot(s)
	}
	return true
}

func (p *settingProposal) onlyFiles() bool { return p.order.Remove || p.order.Move }

func (p *settingProposal) writes() bool {
	return p.onlyFiles() || (p.files.Writable() && p.choice == inFiles)
}

func (p *settingProposal) choices() (labels []string, chosen *int) {
	switch {
	case p.onlyFiles() || !p.files.Writable():
		return nil, &p.choice
	case p.order.Manager != "":
		return []string{"make it last", "leave the files to " + p.order.Manager}, &p.choice
	}
	return []string{"make it last", "change no file"}, &p.choice
}

func (p *settingProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	if p.Pending() != "" {
		return &actions.Plan{}, nil
	}
	if p.First == nil || p.planned != p.choice {
		o := p.order
		if p.writes() {
			o.Files = p.files
		}
		p.First, p.initialChecks, p.planned = variables.Plan(now, p.Session, o), nil, p.choice
	}
	plan, changes := p.ChangeProposal.Plan(now)
	p.lines = nil
	if plan.RefusalCode() == variables.CodeNeedsRestart {
		p.lines = variables.PersistPlan(now, plan, p.env.Files)
	}
	return plan, changes
}

// About has the lines for a value that only the files can give, and why galeratop does not write them.
func (p *settingProposal) About(*console.Env) []string {
	var lines []string
	if p.order.Name == countersSetting && model.ParseFlag(p.order.Value) == model.On {
		lines = append(lines, countersCost)
	}
	if len(p.lines) > 0 && p.env.WhyNoFiles != "" {
		lines = append(lines, "With host access (--ssh), galeratop changes the files and restarts the nodes for you.")
	}
	if why := p.files.WhyUnwritable(); why != "" && !p.onlyFiles() {
		lines = append(lines, "The option files are left to you. "+why+".")
	}
	return append(lines, p.printed()...)
}

func (p *settingProposal) printed() []string {
	if len(p.lines) == 0 {
		return nil
	}
	return strings.Split(strings.TrimSpace(persistText(p.lines)), "\n")
}

func (p *settingProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	edit, nodes := variables.Restarts(plan)
	if nodes == nil {
		return p.ChangeProposal.Run(s, plan)
	}
	s.Mode = baseMode(s.Mode)
	return func() tea.Msg { return console.RestartWith{Edit: edit, Nodes: nodes} }
}
