// Package load has the rules about stalled work: write stops and their causes, flow control, state transfers,
// transactions and rejected clients. Membership belongs in package group. Start with the rule tables; findStop
// diagnoses a write stop.
package load
