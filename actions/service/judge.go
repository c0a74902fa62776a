package service

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
)

const (
	mayStartName = "may-start"
	mayStartText = "preflight lets it start"
)

// Codes of MayStart. The first two end when the group changes.
const (
	CodeNoPrimary      = "no-primary"
	CodeCannotJoin     = "cannot-join"
	CodeWouldBootstrap = "would-bootstrap"
)

// MayStart returns preflight's verdict on the start that an order ends in, as its plan has it, without the plan's other
// preconditions. It is Unknown if the node's host was not read.
func MayStart(s *model.Snapshot, o actions.HostOrder) actions.Check {
	if s.Node(o.Node) == nil {
		return actions.Unproven(mayStartText, actions.ErrNodeGone.Error()).RefusedAs(actions.CodeNodeGone)
	}
	c := newHostCase(s, newSubject(s, cmp.Or(hostRowOf(o.ID), hostRowOf(Start)), o), nil)
	switch found := hostRead(c); {
	case found.Verdict != actions.Met:
		return found
	case o.ID == Bootstrap: // it is marked first where that is needed
		return mayStart(asFirst, marked)(c)
	}
	return mayStartAsPlanned(c)
}

// mayStart asks preflight, the only judge of a start. before is what the plan does first.
func mayStart(before ...change) hostCheck {
	return func(c *hostCase) actions.Check {
		f := c.startFacts(before...)
		v := preflight.Decide(f)
		if v.Reason == preflight.ReasonOtherName { // the plan may remove the grastate.dat that shows whose server it is
			if now := preflight.Decide(c.startFacts()); now.Reason == preflight.ReasonOtherCluster {
				v = now
			}
		}
		found := actions.Check{ID: actions.CheckID{Name: mayStartName}, Text: mayStartText}
		found.Verdict = judgement(v, f.Bootstrapping)
		if found.Verdict == actions.Met {
			found.Evidence = string(v.Kind)
			return found
		}
		found.Code, found.Evidence = refusalCode(v, f.Bootstrapping), v.Text
		if v.Code > preflight.CodeConsent { // the advice of any other verdict is to start it
			found.Evidence += ". " + strings.TrimSuffix(strings.Join(v.Do, " "), ".")
		}
		found.Waivers = startWaivers(v, found.Code)
		return found
	}
}

// forbidsStart reports whether a check is preflight's refusal. No effect of the start is predicted then.
func forbidsStart(c actions.Check) bool {
	return c.ID.Name == mayStartName && c.Verdict == actions.Failed
}

// judgement reads a verdict for a plan, which approves a full copy, but neither a bootstrap nor a loss that it did not
// announce.
func judgement(v *preflight.Verdict, bootstrapping bool) actions.Verdict {
	switch {
	case v.Code >= preflight.CodeDown, v.Reason == preflight.ReasonDiverged,
		v.Kind == preflight.Bootstrap && !bootstrapping:
		return actions.Failed
	case v.Reason == preflight.ReasonMemberExpired: // even if other members would let it in
		return actions.Failed
	case v.Code == preflight.CodeUnknown, v.RoomUnknown, v.Reason == preflight.ReasonMemberListens:
		return actions.Unknown
	}
	return actions.Met
}

// refusalCodes has the reasons whose refusal has another name.
var refusalCodes = map[string]string{
	preflight.ReasonOthersAlive:     CodeWouldBootstrap,
	preflight.ReasonMembersUnknown:  CodeWouldBootstrap,
	preflight.ReasonLeftLast:        CodeWouldBootstrap,
	preflight.ReasonBehind:          CodeWouldBootstrap,
	preflight.ReasonNoData:          CodeWouldBootstrap,
	preflight.ReasonPositionUnknown: CodeWouldBootstrap,
	preflight.ReasonLostSide:        CodeWouldBootstrap,

	preflight.ReasonAllDown:           CodeNoPrimary,
	preflight.ReasonSavedView:         CodeNoPrimary,
	preflight.ReasonNoMembers:         CodeNoPrimary,
	preflight.ReasonMemberUnreachable: CodeNoPrimary,
	preflight.ReasonMemberListens:     CodeNoPrimary,

	preflight.ReasonForecast:      CodeCannotJoin,
	preflight.ReasonOtherName:     "wrong-cluster-name",
	preflight.ReasonMemberExpired: "certificate-expired",
	preflight.ReasonNoRoom:        "no-room-for-sst",
}

func refusalCode(v *preflight.Verdict, bootstrapping bool) string {
	switch {
	case v.Reason == preflight.ReasonNotSafe && !bootstrapping:
		return CodeWouldBootstrap
	case v.Reason == preflight.ReasonForecast && v.RoomUnknown:
		return "donor-size-unknown"
	}
	return cmp.Or(refusalCodes[v.Reason], v.Reason)
}

// startWaivers returns what overrides a refusal. Nothing does if the start could do harm.
func startWaivers(v *preflight.Verdict, code string) []actions.Waiver {
	switch {
	case v.Harm, code == CodeNoPrimary, code == "disk-full", code == "donor-disk-full":
	case code == "certificate-expired": // a provider without socket.ssl_reload gets its new files only by a restart
		const risk = "The node stays out until it and the members have valid certificates."
		return []actions.Waiver{{Risk: risk, Words: "the certificate has expired", Deliberate: true}}
	case code == "donor-size-unknown":
		const risk = "If the disk is too small, the SST fails and leaves the node without any data."
		return []actions.Waiver{{Risk: risk, Words: "the disk is large enough"}}
	case v.Kind == preflight.Unknown:
		return []actions.Waiver{{Risk: "The start may fail, which may cost a full SST.", Words: "try the start"}}
	}
	return nil
}
