package preflight

// This file names the reasons of preflight's verdicts that plans decide on.

// Values of Verdict.Reason. Programs read them in its JSON.
const (
	ReasonOthersAlive       = "others-alive"
	ReasonMembersUnknown    = "members-unknown"
	ReasonLeftLast          = "left-last"
	ReasonBehind            = "behind"
	ReasonNoData            = "no-data"
	ReasonPositionUnknown   = "position-unknown"
	ReasonLostSide          = "lost-side"
	ReasonMinority          = "minority"
	ReasonNotSafe           = "not-safe"
	ReasonAllDown           = "all-down"
	ReasonSavedView         = "saved-view"
	ReasonNoMembers         = "no-members"
	ReasonMemberUnreachable = "member-unreachable"
	ReasonMemberListens     = "member-listens"
	ReasonForecast          = "forecast"
	ReasonOtherName         = "other-name"
	ReasonOtherCluster      = "other-cluster"
	ReasonMemberExpired     = "member-certificate-expired"
	ReasonNoRoom            = "no-room"
)
