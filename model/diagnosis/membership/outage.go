package membership

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// joinRules come before the rules that see only that a node has not joined yet.
var joinRules = []rule.Rule{{
	ID: "join-fails", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 2, Recover: true,
	Reads:  []string{"error-log"},
	Source: "a joiner waits for ever when its donor cannot reach it; seen on MariaDB 10.11",
	Find:   each(joinFails),
	Covers: []string{"catching-up"},
	Remedy: model.EffectRestart,
}}

var diskRules = []rule.Rule{{
	ID: "no-room", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
	Source: "an idle member does not notice that its disk is full; seen on MariaDB 10.11",
	Find:   each(noRoom), Reads: []string{"reached-limits"},
}}

// joinFails finds a joiner that answers, and whose logs or whose donor's show that it will not get in.
func joinFails(v *rule.View, n *model.Node) *model.Finding {
	o := v.OutageOf(n.ID)
	if !n.Up() || n.Status().State() != model.StateJoining || !o.Explained() || o.State != model.OutageStuck {
		return nil
	}
	f := &model.Finding{Why: "It serves no clients, and waiting will not help."}
	explainOutage(v, n, f)
	return f
}

func noRoom(v *rule.View, n *model.Node) *model.Finding {
	disks := v.Snapshot.Whole().FullDisks
	i := slices.IndexFunc(disks, func(d model.FullDisk) bool { return d.Node == n.ID })
	o := v.OutageOf(n.ID)
	told := o != nil && o.Cause == model.CauseSpace && o.Witness == n.OwnName()
	if i < 0 || (told && !n.Up() && n.Found.Largest == "") {
		return nil
	}
	free := humanize.Bytes(disks[i].Available) + " free of " + humanize.Bytes(disks[i].Total)
	files, do := rule.TraceSpace(n, n.Found.Largest)
	room := "Make room on its host. Remove nothing of InnoDB or Galera."
	if rule.MayHaveBinaryLogs(n) {
		room = "Make room on its host. Remove binary logs, if it has any, with PURGE BINARY LOGS, " +
			"and nothing of InnoDB or Galera."
	}
	f := &model.Finding{
		Title:    "The disk of " + n.Name + " is full: " + free,
		Evidence: append([]model.Evidence{rule.Reported(n, "df of the data directory", free)}, files...),
		Why:      "The next write that needs room stops or ends its server, and it can neither give nor take an SST.",
		Advice:   append(step.Harmless(do...), step.Local(step.On(model.EffectRemove, room, n.ID))),
	}
	if first, _, _ := strings.Cut(n.Found.Largest, ", "); first != "" {
		f.Title += "; the largest part is " + first
	}
	return f
}

// unlessFull returns advice that mentions a start, or the judge's objection while the node's disk is full.
func unlessFull(v *rule.View, n *model.Node, advice string) string {
	if !judge.DiskFull(v.Snapshot, n) {
		return advice
	}
	return judge.Cure(v.Snapshot, n.ID, model.EffectStart, advice, "")
}

var outageVerbs = map[model.OutageState]string{
	model.OutageEnded: " is down", model.OutageFailed: " failed to start", model.OutageStuck: " cannot join",
	model.OutageRetrying: " is starting again; the last attempt failed", model.OutageRestarted: " was restarted",
	model.OutageStarting: " is being started by systemd",
}

// quotedInTitle are the causes whose line says which option, file or program is meant.
var quotedInTitle = []string{
	"", model.CauseOptions, model.CauseProgram, model.CauseFiles, model.CauseEntrypoint, model.CauseStartPre, model.CauseStartPost,
}

// outageTitle says in one line why a node is absent.
func outageTitle(n *model.Node, o *model.Outage) string {
	if o.State == model.OutageFailed && (o.Donor != "" || o.Witness != n.OwnName()) {
		return n.Name + " failed to join" + outageCause(n, o)
	}
	if judge.RefusesLogins(n, o) {
		return n.Name + " lets nobody log in" + outageCause(n, o)
	}
	return n.Name + outageVerbs[o.State] + outageCause(n, o)
}

// outageCause is the rest of that line. Its one colon stands before the cause, or before the quoted log.
func outageCause(n *model.Node, o *model.Outage) string {
	witness, says := "it", ""
	switch o.Witness {
	case n.OwnName():
	case o.Donor:
		witness = "donor " + o.Witness
	default:
		witness = o.Witness
	}
	quote := model.LogQuote + mark.LogLine(model.Printable(o.Line, 160))
	switch {
	case o.Cause == "":
		return "; " + witness + " " + quote
	case o.Witness != n.OwnName():
		says = witness + " says "
	}
	if slices.Contains(quotedInTitle, o.Cause) {
		return "; " + says + o.Meaning + "; " + quote
	}
	return ": " + says + podMeaning(n, o)
}

func outageEvidence(v *rule.View, n *model.Node, o *model.Outage) (rows []model.Evidence) {
	at := ""
	if !o.At.IsZero() {
		at = o.At.Local().Format(time.DateTime) + " "
	}
	switch {
	case o.Line != "" && at == "":
		rows = append(rows, rule.Fact(o.Witness, o.File, mark.LogLine(o.Line)))
	case o.Line != "":
		rows = append(rows, rule.Fact(o.Witness, o.File, at+model.LogQuote+mark.LogLine(o.Line)))
	case o.Cause != "":
		rows = append(rows, rule.Fact(o.Witness, o.File, at+"is the time of its last event"))
	case o.State == model.OutageRunning:
		rows = append(rows, rule.Reported(n, "server process", "runs"))
	case o.State != model.OutageUnknown:
		rows = append(rows, rule.Reported(n, "server process", "does not run, and no log says why"))
	}
	rows = append(rows, podEvidence(v, n, o)...)
	if o.Failures > 1 {
		rows = append(rows, rule.Reported(n, "failed starts in a row", strconv.Itoa(o.Failures)))
	}
	for _, what := range o.Unread {
		rows = append(rows, rule.Reported(n, "not read", mark.Message(what)))
	}
	return rows
}

// explainOutage puts the cause of a node's absence first in its finding, and reports whether there is one. If not, it
// says where to look.
func explainOutage(v *rule.View, n *model.Node, f *model.Finding) bool {
	o := v.OutageOf(n.ID)
	if o != nil {
		f.Evidence = append(outageEvidence(v, n, o), f.Evidence...)
	}
	if !o.Explained() {
		if n.Absent() && o == nil {
			step.Add(f, step.Step{Text: whereToLook(v, n)})
		}
		return false
	}
	f.Title, f.Rivals = outageTitle(n, o), o.Rivals
	step.Set(f, []step.Step{cureOf(v, n, o)})
	switch {
	case judge.RefusesLogins(n, o):
		f.Why = "It is still a member, and clients that are connected may still be served."
		step.Add(f, step.Step{Text: "A restart would cut those clients."})
	case o.NeedsOnlyStart():
	case o.State != model.OutageEnded && o.State != model.OutageStarting && n.Pod == nil:
		step.Add(f, step.Step{Text: "Fix that before the next start of " + n.Name + ": " +
			"an unchanged one fails the same way, and may cost a full SST."})
	}
	return true
}

func cureOf(v *rule.View, n *model.Node, o *model.Outage) step.Step {
	switch {
	case o.Cause == "":
		return step.Step{Text: "Read " + o.File + " on " + o.Witness + " from that line on: it is the first error, " +
			"and the rest may only follow from it."}
	case o.Witness != n.OwnName():
		return step.OfOutage(v.Snapshot, o, "About "+o.Witness+" and "+n.Name+": "+o.Cure)
	}
	return podCure(v, n, o)
}

// whereToLook names the files that host access would read.
func whereToLook(v *rule.View, n *model.Node) string {
	where := ""
	for _, other := range append([]*model.Node{n}, v.Nodes...) {
		if file, _ := other.Running("log_error"); path.IsAbs(file) {
			where = " (on " + other.Name + " that is " + file + ")"
			break
		}
	}
	return "If it does not start or join, read on " + n.Name + " its error log" + where + ", the journal of its unit and dmesg; " +
		"on its donor, or else on " + cmp.Or(primaryNames(v), "the other nodes") + ", the error log and mariabackup.backup.log or " +
		"innobackup.backup.log in the data directory. With --ssh HOST or host_command, galeratop does that itself."
}

// addOutages adds to a finding about several nodes why they are absent. It appends the most telling cause to the title,
// and returns it.
func addOutages(v *rule.View, ids []string, f *model.Finding) (title string) {
	best, brief := 0, ""
	manager := atWork(v.NodesOf(ids))
	if manager != nil {
		f.Title += "; " + manager.Kind.Name() + " is " + string(manager.Activity)
	}
	for _, n := range v.NodesOf(ids) {
		o := v.OutageOf(n.ID)
		if !o.Explained() || (manager != nil && judge.PassesByItself(o)) { // it stops and starts pods itself
			continue
		}
		f.Evidence = append(f.Evidence, rule.Reported(n, "on its host", outageTitle(n, o)))
		f.Evidence = append(f.Evidence, outageEvidence(v, n, o)...)
		weight := 1
		// These call for a start, and which node goes first is for the recovery to say.
		callsForStart := o.NeedsOnlyStart() || o.Cause == model.CauseStopped || o.Cause == model.CauseAlone
		if !callsForStart && o.State != model.OutageStarting {
			cure := cureOf(v, n, o)
			cure.Text = "Before you start " + n.Name + ": " + cure.Text
			step.Add(f, cure)
			weight++
			if o.State != model.OutageEnded {
				weight++
			}
		}
		if weight > best {
			title, best, brief = outageTitle(n, o), weight, ""
			if o.State == model.OutageEnded { // the finding has said that already
				brief = n.Name + outageCause(n, o)
			}
		}
	}
	if title != "" {
		f.Title += "; " + cmp.Or(brief, title)
	}
	return title
}
