// Package symptom has the rules about what clients experience, whatever the cause: they cannot get in, they wait, their
// statements fail, their writes stay on one node, nobody serves them. These rules never look at what other rules find,
// and give no advice that could hurt. A cause takes a symptom's place only by being present: see rule.Causes. Start at
// Rules.
package symptom
