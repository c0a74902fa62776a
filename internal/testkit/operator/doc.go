// Package operator tests the recovery advice: it breaks a cluster at random, follows the advice literally, and checks
// that all surviving nodes are Synced in one Primary Component, have the same rows, and lost no confirmed write without
// a warning. The simulated person has no recovery logic and reads only typed fields, never text: advice that needs more
// is not good enough. Start with Play in round.go; the tests supply the Testbed, either real servers or package demo in
// a testing/synctest bubble.
package operator
