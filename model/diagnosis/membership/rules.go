package membership

import "github.com/galeratop/galeratop/model/diagnosis/rule"

// Rules are the membership rules, most serious first.
var Rules = rule.Table(
	splitRules, apartRules, foundedRules, noHistoryRules, joinRules, unsteadyRules, primaryRules, survivorRules,
	plainRules, memberRules, diskRules, flawRules, podRules, peerLinkRules, quorumRules, linkRules, evictionRules,
	lostWritesRules,
)
