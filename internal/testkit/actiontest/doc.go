// Package actiontest has the fixtures that the tests of actions share: synthetic snapshots, and a headless console on a
// simulated or real cluster. Helpers for only one kind of action stay in its own tests. Start at Group in world.go and
// Simulated in console.go.
package actiontest
