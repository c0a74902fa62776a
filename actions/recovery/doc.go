// Package recovery guides an operator out of a full crash, a lost quorum, a split brain or the loss of single nodes,
// one confirmed step at a time. It renders nothing and stores no progress, only the operator's choices, so a recovery
// can be interrupted anywhere, followed from two consoles, and adapts when the cluster changes. Start at Next in
// situation.go, a pure function from Evidence to the next move, and at decision.go, which says whose data is kept.
// Assistant gathers the evidence and the answers, and runs the plans.
package recovery
