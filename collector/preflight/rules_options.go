package preflight

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/galera"
)

// ReasonOptionInDoubt is an option that looks misspelt, although that is not proven.
const ReasonOptionInDoubt = "option-in-doubt"

// withOwnFaults replaces a verdict if the node's own options or files end the start before that, or may do so. Danger
// stays: the fault may be mended before the next start.
func (c *analysis) withOwnFaults(v *Verdict) *Verdict {
	earlier := []string{"bad-options", "options-unknown", "option-unclear", "library-missing", "package-missing", "no-address", "bad-address"}
	if c.Guard || v.Code == CodeHarm || slices.Contains(earlier, v.Reason) {
		return v
	}
	if faults := c.ownFaults(); len(faults) > 0 {
		failed := &Verdict{Kind: Fails, Code: CodeDown, Reason: "own-fault", Text: faults[0].Text, Harm: v.Harm}
		for _, f := range faults {
			failed.Evidence = append(failed.Evidence, model.Evidence{Node: c.Name, Variable: f.Option, Value: f.Text})
			if !slices.Contains(failed.Do, f.Cure) {
				failed.Do = append(failed.Do, f.Cure)
			}
		}
		if runs, _ := c.running(); runs {
			failed.Do = append(failed.Do, "Do so before the server is stopped: it would not start again.")
		}
		return failed
	}
	if doubt := c.ownDoubt(); doubt != "" && v.Code != CodeDown && v.Kind != Unknown {
		return &Verdict{
			Kind: Unknown, Code: CodeUnknown, Reason: ReasonOptionInDoubt, Harm: v.Harm,
			Text: doubt + "; if that is in order: " + v.Text,
			Do:   []string{"Check the spelling: the server exits on what it does not know."}, Evidence: v.Evidence,
		}
	}
	return v
}

// ownFaults returns what is certain to end this start.
func (c *analysis) ownFaults() []trial.Fault {
	var faults []trial.Fault
	if c.Trial != nil {
		faults = slices.Clone(c.Trial.Faults)
	}
	if !c.providerTried() {
		faults = append(faults, c.malformedProviderOptions()...)
	}
	faults = append(faults, c.addressFaults()...)
	if on, set := model.ParseBool(c.option("innodb")); set && !on && strings.EqualFold(c.option("default_storage_engine"), "InnoDB") {
		faults = append(faults, trial.Fault{
			Option: "innodb", Text: "InnoDB, the default storage engine, is switched off", Cure: "Remove skip-innodb or innodb=OFF.",
		})
	}
	if runs, _ := c.running(); !runs && c.stateElsewhere() == "" {
		if g := c.State.Grastate.Value; g != nil && g.Seqno >= 0 && !g.HasHistory() {
			faults = append(faults, trial.Fault{
				Option: "grastate.dat", Text: "its grastate.dat has a seqno but no valid uuid, which Galera rejects",
				Cure: "Correct the uuid in grastate.dat, or set the seqno to -1 for a full copy.",
			})
		}
	}
	why, _ := c.bootstraps()
	_, blank, _ := c.position()
	faults = slices.DeleteFunc(faults, func(f trial.Fault) bool {
		return (f.OnlyJoining && why != "") || (f.OnlyKept && blank != "" && why == "")
	})
	return slices.Compact(faults)
}

func (c *analysis) providerTried() bool { return c.Trial != nil && c.Trial.ProviderTried }

// mistypedValues are the forms that no release of Galera takes.
var mistypedValues = []struct {
	name, value *regexp.Regexp
	cure        string
}{
	{regexp.MustCompile(`^(gcache|gcs|repl)\..*size$`), regexp.MustCompile(`(?i)^[0-9]+(\.[0-9]+ *[a-z]*| +[a-z]+|[a-z]{2,})$`), "512M or 2G"},
	{regexp.MustCompile(`^(gcache|gcs|repl)\..*size$`), regexp.MustCompile(`^[^0-9+-]`), "512M or 2G"},
	{regexp.MustCompile(`^(evs|gmcast|pc)\..*(timeout|period)$`), regexp.MustCompile(`^[0-9]+ *[a-zA-Z]+$`), "PT30S"},
}

// malformedProviderOptions stands in for the library where that could not be asked.
func (c *analysis) malformedProviderOptions() []trial.Fault {
	options, fault := trial.Parse(c.option("wsrep_provider_options"))
	if fault != nil {
		return []trial.Fault{*fault}
	}
	var faults []trial.Fault
	for _, o := range trial.Final(options) {
		for _, m := range mistypedValues {
			if m.name.MatchString(o.Name) && m.value.MatchString(o.Value) {
				faults = append(faults, trial.Fault{
					Option: o.Name, Text: "Galera rejects " + o.String() + " in wsrep_provider_options", Cure: "Write " + o.Name + " like " + m.cure + ".",
				})
			}
		}
	}
	return faults
}

// memberForm is a host with its port. Galera trims nothing, and skips what it cannot resolve.
var memberForm = lazy.Regexp(`^[\w.:%\[\]-]+$`)

// addressFaults finds a wsrep_cluster_address that leads to no member, although some may be alive.
func (c *analysis) addressFaults() []trial.Fault {
	const option = "wsrep_cluster_address"
	fault := func(text string) []trial.Fault {
		return []trial.Fault{{
			Option: option, Text: option + " " + text, OnlyJoining: true,
			Cure: "Write " + option + "=gcomm://host,host,host: with commas, and with no port other than that of the group, usually 4567.",
		}}
	}
	written := c.option(option)
	if !strings.HasPrefix(written, scheme) {
		return fault("is " + written + ", which does not begin with gcomm://: is a quote not closed?")
	}
	list, _, _ := strings.Cut(strings.TrimPrefix(written, scheme), "?")
	var wellFormed []string
	for member := range strings.SplitSeq(strings.TrimRight(list, "/"), ",") {
		if _, port, err := net.SplitHostPort(member); err == nil && port != "" {
			if _, err := strconv.ParseUint(strings.TrimSpace(port), 10, 16); err != nil {
				return fault("has " + member + ", whose port is no port number")
			}
		}
		if memberForm().MatchString(member) {
			wellFormed = append(wellFormed, hostport.Host(hostport.Complete(member, groupPort)))
		}
	}
	var dead []string
	for _, p := range c.Peers {
		switch {
		case p.From != FromAddress:
		case !slices.Contains(wellFormed, hostport.Host(p.Address)):
			dead = append(dead, p.Address+" is written with a blank, a quote or another stray character")
		case c.isClientPort(p.Address):
			dead = append(dead, p.Address+" is a port for clients")
		case p.Answer == Unresolved && c.Trial != nil, (p.Answer == Closed || p.Answer == Serves) && c.members() != nil:
			dead = append(dead, p.Address+": "+answerWords[p.Answer])
		default:
			return nil
		}
	}
	if dead == nil {
		return nil
	}
	return fault("leads to no member: " + strings.Join(dead, "; "))
}

// isClientPort reports whether an address has this node's port for SQL, or the usual one.
func (c *analysis) isClientPort(address string) bool {
	_, port, _ := net.SplitHostPort(address)
	_, own, _ := net.SplitHostPort(Listener(c.values))
	return port != own && (port == c.option("port") || port == "3306")
}

// The values that need nothing installed. Others are in doubt unless a running server has them.
var (
	builtInEngines = []string{"", "innodb", "innobase", "myisam", "aria", "maria", "memory", "heap", "csv", "mrg_myisam", "merge"}
	usualMethods   = []string{"", "rsync", "rsync_wan", "mariabackup", "mysqldump", "xtrabackup", "xtrabackup-v2", "clone", "ist_only", "skip"}
	// unlistedOptions are the provider's that a server does not show unless they are set.
	unlistedOptions = lazy.Regexp(
		`^(socket\.(ssl|dynamic)|gmcast\.(mcast|isolate|peer_addr)|ist\.recv_|pc\.bootstrap$|evs\.evict$|dbug$)`)
)

// ownDoubt names an option that looks misspelt but could not be proven so, or returns "".
func (c *analysis) ownDoubt() string {
	for _, name := range []string{"default_storage_engine", "default_tmp_storage_engine"} {
		if engine := c.option(name); !slices.Contains(builtInEngines, strings.ToLower(engine)) && !c.runsWith(name, engine) {
			return name + " is " + engine + ", which is not built in, and whether a plugin provides it is unknown"
		}
	}
	method := c.option("wsrep_sst_method")
	if c.Trial == nil && !slices.Contains(usualMethods, method) && !c.runsWith("wsrep_sst_method", method) {
		return "wsrep_sst_method is " + method + ", and whether there is a script of that name is unknown"
	}
	told := slices.DeleteFunc(c.live(), func(n *model.Node) bool { _, ok := n.ProviderOption("gcache.size"); return !ok })
	if c.providerTried() || len(told) == 0 {
		return ""
	}
	options, _ := trial.Parse(c.option("wsrep_provider_options"))
	for _, o := range options {
		known := slices.ContainsFunc(told, func(n *model.Node) bool { _, ok := n.ProviderOption(o.Name); return ok })
		if !known && !unlistedOptions().MatchString(o.Name) {
			return "no running member knows " + o.Name + " in wsrep_provider_options"
		}
	}
	return ""
}

// live returns the members, and this node if it runs.
func (c *analysis) live() []*model.Node {
	if n := c.self(); n != nil {
		return append(c.members(), n)
	}
	return c.members()
}

func (c *analysis) runsWith(variable, value string) bool {
	return slices.ContainsFunc(c.live(), func(n *model.Node) bool { return strings.EqualFold(n.Setting(variable), value) })
}

// uncheckedOptions lists what nothing has judged.
func (c *analysis) uncheckedOptions() []string {
	if !c.Options.Known() || c.Guard {
		return nil
	}
	const elsewhere = "run galeratop preflight on the node's own host"
	out := []string{"the files and directories that its options name: " + elsewhere}
	notTried := elsewhere
	if c.Trial != nil {
		out, notTried = slices.Clone(c.Trial.Unchecked), c.Trial.NotTried
	}
	if notTried != "" && c.option("wsrep_provider_options") != "" {
		out = append(out, "the values of wsrep_provider_options: "+notTried)
	}
	if _, query, _ := strings.Cut(c.address.Text, "?"); query != "" {
		out = append(out, "the options in wsrep_cluster_address: "+query)
	}
	zone := cmp.Or(c.option("default_time_zone"), "SYSTEM")
	if named := !strings.EqualFold(zone, "SYSTEM") && !strings.ContainsAny(zone[:1], "+-"); named && !c.runsWith("time_zone", zone) {
		out = append(out, "default_time_zone: the server exits unless "+zone+" is in its time zone tables")
	}
	return out
}

// namesake warns of a live member that has this node's name, as after its option file was copied.
func (c *analysis) namesake() []string {
	name := c.option("wsrep_node_name")
	for _, n := range c.members() {
		if name != "" && n.Sample.Server.NodeName == name {
			return []string{"Give it a wsrep_node_name of its own: the member at " + n.Address + " is called " + name +
				" too, and logs and wsrep_sst_donor could not tell them apart."}
		}
	}
	return nil
}

// unknownDonors explains a wsrep_sst_donor that allows only names that no member has, or returns nil.
func (c *analysis) unknownDonors() *Verdict {
	list := strings.TrimSpace(c.option("wsrep_sst_donor"))
	group := galera.GroupFor(c.Snapshot, c.Self)
	if list == "" || strings.HasSuffix(list, ",") || !group.AllReported(c.Snapshot, c.Self) {
		return nil
	}
	wanted := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
	var names, meant []string
	for _, n := range c.members() {
		names = append(names, n.OwnName())
		if bare, _, _ := net.SplitHostPort(n.Address); slices.Contains(wanted, bare) || slices.Contains(wanted, n.Address) {
			meant = append(meant, n.OwnName())
		}
	}
	if slices.ContainsFunc(wanted, func(name string) bool { return slices.Contains(names, name) }) {
		return nil
	}
	if meant == nil {
		meant = names
	}
	return &Verdict{
		Kind: Fails, Reason: "unknown-donor",
		Text: "it needs a full copy, and wsrep_sst_donor allows only " + list + ", but the members are called " + strings.Join(names, ", "),
		Do: []string{
			"wsrep_sst_donor takes node names, not addresses: write wsrep_sst_donor=" + strings.Join(meant, ",") +
				", with the last comma, which allows any other member too.",
		},
	}
}

// warnOfDivergence names the options that let the nodes' data differ. They do not stop a start: a cluster that has run
// with them must be able to come back.
func (c *analysis) warnOfDivergence(v *Verdict) {
	if v.Kind == WithoutGalera || v.Kind == Fails {
		return
	}
	for _, f := range configuration.Diverging(c.Name, c.values) {
		v.Do = append(v.Do, "Warning: "+f.Title+". "+f.Do[0])
		v.Evidence = append(v.Evidence, f.Evidence...)
	}
}
