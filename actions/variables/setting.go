package variables

import (
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// Order is a request to change a setting.
type Order struct {
	Name  string // a variable, or a provider option if it contains a dot
	Value string // as it was typed
	// Node is the ID of the node to change; "" means the whole Primary Component.
	Node string
	// Files, as read by ReadFiles for this order, has the value written to the option files too.
	Files Files
	// Remove takes the setting out of galeratop's own files, and changes no running value.
	Remove bool
	// Move ends the hiding of other files' lines by galeratop's own, on one node. It needs Files, and no Name.
	Move bool
	// Manager is the program that manages the option files, if one is known.
	Manager string
}

func (o *Order) subject() *settingSubject {
	return &settingSubject{
		name: canonical(o.Name), node: o.Node, value: strings.TrimSpace(o.Value), files: o.Files, remove: o.Remove,
		manager: o.Manager, moves: o.Move,
	}
}

const setVariableID = "set-variable"

var setVariable = &actions.Action{ID: setVariableID, Replan: replan, PlanAfresh: planAfresh, Undo: undo, Execute: execute, Verify: verify}

func init() { actions.Register(setVariable) }

// settingSubject is the Subject of a plan for a setting.
type settingSubject struct {
	name    string
	node    string // ID; "" means the whole component
	value   string // as typed; in an undo each target has its own
	targets []settingTarget
	// readBack holds values queried during the run, because snapshots refresh settings only occasionally.
	readBack map[string]settingReading
	undo     bool

	files    Files // nil if no file is written
	manager  string
	edits    []*fileTarget
	remove   bool
	moves    bool
	restarts bool // see Restarts
}

// settingTarget is the setting on one node.
type settingTarget struct {
	node    string // ID
	was, to string
	got     string // the value read back
	sent    bool   // the statement was sent, and not refused
	known   bool   // it was read back
}

type settingReading struct {
	value string
	at    time.Time
}

// settingName matches valid names. Nothing else ever reaches a statement.
var settingName = regexp.MustCompile(`^[a-z0-9_]+(\.[a-z0-9_]+)*$`)

// canonical normalises a name: the plugin variable wsrep_provider_gcs_fc_limit becomes the option gcs.fc_limit.
func canonical(name string) string {
	name = strings.ToLower(strings.TrimSpace(name))
	if option, ok := settings.OptionOfPlugin(name); ok && strings.Contains(option, ".") {
		return option
	}
	return name
}

// shown returns a value for a sentence, with its unit.
func (t *settingSubject) shown(value string) string {
	text := settings.FormatSize(t.name, value)
	if settings.IsSize(t.name) && numeralForm.MatchString(text) {
		text += " bytes"
	}
	return displayValue(text)
}

// serverName returns the variable that changes a setting on a node. For a provider option that is
// wsrep_provider_options, or its own variable with the plugin.
func serverName(n *model.Node, name string) string {
	if !strings.Contains(name, ".") {
		return name
	}
	if _, _, ok := settings.AssignmentOf(n, model.PluginVariable("pc.bootstrap")); ok {
		return model.PluginVariable(name)
	}
	return "wsrep_provider_options"
}

// current returns the most recently read value on a node.
func (t *settingSubject) current(n *model.Node) (a model.Assignment, ok bool) {
	a, at, ok := settings.AssignmentOf(n, t.name)
	if r, known := t.readBack[n.ID]; known && ok && !at.After(r.at) {
		a.Value = r.value
	}
	return a, ok
}

// remember caches a queried value.
func (t *settingSubject) remember(node, value string, at time.Time) {
	if t.readBack == nil {
		t.readBack = make(map[string]settingReading)
	}
	t.readBack[node] = settingReading{value, at}
}

func (t *settingSubject) target(node string) *settingTarget {
	for i := range t.targets {
		if t.targets[i].node == node {
			return &t.targets[i]
		}
	}
	return nil
}
