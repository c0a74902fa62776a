// Package reason names the reasons of preflight's verdicts that plans decide on.
package reason

// Values of preflight.Verdict.Reason. Programs read them in its JSON.
const (
	OthersAlive       = "others-alive"
	MembersUnknown    = "members-unknown"
	LeftLast          = "left-last"
	Behind            = "behind"
	NoData            = "no-data"
	PositionUnknown   = "position-unknown"
	LostSide          = "lost-side"
	Minority          = "minority"
	NotSafe           = "not-safe"
	AllDown           = "all-down"
	SavedView         = "saved-view"
	NoMembers         = "no-members"
	MemberUnreachable = "member-unreachable"
	MemberListens     = "member-listens"
	Forecast          = "forecast"
	OtherName         = "other-name"
	OtherCluster      = "other-cluster"
	MemberExpired     = "member-certificate-expired"
	NoRoom            = "no-room"
)
