package walkthrough

import (
	"encoding/json"
	"io"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// moveVersion is the version of MoveJSON. Increase it when a field is removed or changes its meaning.
const moveVersion = 1

// MoveJSON is the JSON form of a move; see docs/reference/output.md.
type MoveJSON struct {
	Version   int              `json:"v"`
	Situation string           `json:"situation"`
	Name      string           `json:"name"`
	Kind      steps.Kind       `json:"kind"`
	Title     string           `json:"title"`
	Node      string           `json:"node,omitempty"`
	Found     []model.Evidence `json:"found"`
	Sides     []steps.Side     `json:"sides,omitempty"`
	Means     string           `json:"means,omitempty"`
	Will      []string         `json:"will,omitempty"`
	Lost      []string         `json:"lost,omitempty"`
	ByHand    []handJSON       `json:"by_hand,omitempty"`
	Question  *questionJSON    `json:"question,omitempty"`
	Plan      *planJSON        `json:"plan,omitempty"`
	Instead   *MoveJSON        `json:"instead,omitempty"`
}

type handJSON struct {
	Node string `json:"node"`
	Line string `json:"line"`
	Why  string `json:"why,omitempty"`
	// Optional marks a command that is not part of the way out.
	Optional bool `json:"optional,omitempty"`
}

type questionJSON struct {
	Need    steps.Need `json:"need"`
	Text    string     `json:"text"`
	Nodes   []string   `json:"nodes,omitempty"`
	Words   string     `json:"words,omitempty"`
	Risk    string     `json:"risk,omitempty"`
	Answers []string   `json:"answers,omitempty"`
}

type planJSON struct {
	Action   string              `json:"action"`
	Title    string              `json:"title"`
	Level    int                 `json:"level"`
	Word     string              `json:"word"`
	Checks   []actions.CheckJSON `json:"checks"`
	Steps    []actions.StepJSON  `json:"steps"`
	Effects  []string            `json:"effects,omitempty"`
	Unknowns []string            `json:"unknowns,omitempty"`
	Verify   string              `json:"verify,omitempty"`
	Undo     string              `json:"undo,omitempty"`
	Refused  string              `json:"refused,omitempty"`
}

// WriteJSON writes a move as JSON.
func WriteJSON(to io.Writer, m *steps.Move) error {
	e := json.NewEncoder(to)
	e.SetEscapeHTML(false)
	return e.Encode(jsonOf(m))
}

func jsonOf(m *steps.Move) *MoveJSON {
	out := &MoveJSON{
		Version: moveVersion, Situation: m.Situation, Name: m.Name, Kind: m.Kind, Title: m.Title, Node: m.Node, Found: m.Found,
		Sides: m.Sides, Means: m.Means, Will: m.Will, Lost: m.Losses(), Plan: planOf(m.Plan),
	}
	for _, c := range m.ByHand {
		out.ByHand = append(out.ByHand, handJSON(c))
	}
	if q := m.Question; q != nil {
		out.Question = &questionJSON{q.Need, q.Text, q.Nodes, q.Words, q.Risk, q.Answers}
	}
	if m.Instead != nil {
		out.Instead = jsonOf(m.Instead)
	}
	return out
}

func planOf(p *actions.Plan) *planJSON {
	if p == nil {
		return nil
	}
	out := &planJSON{
		Action: p.Action, Title: p.Title, Level: int(p.Level), Word: p.Word, Effects: p.Effects(), Unknowns: p.Unknowns(),
		Verify: p.Verify, Undo: p.Undo, Refused: p.Refusal(),
	}
	out.Checks, out.Steps = p.JSON()
	return out
}
