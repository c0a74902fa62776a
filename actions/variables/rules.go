package variables

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// dedicatedActions maps settings to the actions that change them with the proper checks.
var dedicatedActions = map[string]string{
	"wsrep_desync": "desync or resync", "wsrep_reject_queries": "drain or undrain", "pxc_maint_mode": "drain or undrain",
	"pc.bootstrap": "make-primary", "evs.evict": "evict or unevict", "wsrep_cluster_address": "reconnect", "pc.weight": "weight",
}

// blocked maps the settings that are never changed here to the reason.
var blocked = map[string]string{
	"wsrep_on":               "with wsrep_on OFF, clients write to this node only and the nodes' data diverges; ON is the normal state",
	"wsrep_provider":         "the library is loaded when the server starts: set it in the option file and restart the node",
	"wsrep_provider_options": "set its options one by one, under their own names: gcs.fc_limit",
	"wsrep_start_position":   "the server manages its position; setting it by hand loses or repeats write-sets",
	"wsrep_cluster_name":     "a cluster gets its name at bootstrap; a node with another name is refused when it rejoins",
	"gmcast.isolate":         "it cuts the node off from its cluster",
	"gcs.check_appl_proto":   "it decides whether members of other releases may join",
	"auto_increment_offset":  "Galera sets it on every membership change",
}

// forbidden returns why a setting is never changed here, or nil.
func forbidden(name string) *actions.Refusal {
	switch {
	case !settingName.MatchString(name):
		return actions.NewRefusal("bad-name", "a setting's name has only letters, digits, underscores and dots: "+model.Printable(name, 60)+" is not one")
	case dedicatedActions[name] != "":
		return actions.NewRefusal("dedicated-action", "there is an action for "+name+" that checks its consequences: "+dedicatedActions[name]+", under a")
	case blocked[name] != "":
		return actions.NewRefusal("blocked", name+" is not set here: "+blocked[name])
	case secret.Is(name):
		return secretRefusal(name)
	}
	return nil
}

func secretRefusal(name string) *actions.Refusal {
	const why = " is not set here: its value can hold a credential, which would end up in the audit log"
	return actions.NewRefusal("secret", name+why)
}

// touchesSecret reports whether the new value has a secret, or an old one, which could then not be put back.
func (c *settingCase) touchesSecret() bool {
	t := c.subject
	isMasked := func(n *model.Node) bool {
		a, _ := t.current(n)
		return secret.IsMasked(a.Value)
	}
	return secret.Value(t.name, t.value) != t.value || slices.ContainsFunc(c.nodes, isMasked)
}

// Forbidden returns why a setting cannot be changed on the nodes, whatever the value; "" if no reason is
// known.
func Forbidden(nodes []*model.Node, name string) string {
	name = canonical(name)
	if why := forbidden(name); why != nil {
		return why.Text
	}
	for _, n := range nodes {
		if a, _, ok := settings.AssignmentOf(n, name); ok && settings.IsStatic(name, &a) && !settings.HasOption(name) {
			return name + " is neither set at runtime, nor by one line in an option file"
		}
	}
	return ""
}
