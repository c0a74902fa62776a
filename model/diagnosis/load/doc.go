// Package load has the rules about stalled work: write stops and their causes, flow control, state transfers,
// transactions and rejected clients. Membership has its own package. Start with the rule tables; findStop
// diagnoses a write stop.
package load
