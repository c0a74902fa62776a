package group

import "slices"

// Rules are the membership rules, most serious first.
var Rules = slices.Concat(splitRules, apartRules, foundedRules, noHistoryRules, primaryRules, survivorRules, plainRules, memberRules, quorumRules, linkRules)
