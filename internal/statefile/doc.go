// Package statefile keeps state that outlives a console in small JSON files, with locked, atomic updates that are safe
// across consoles. Records meant for people belong in the audit log instead. Start at File.Update. CheckOwner, which
// the configuration uses too, checks that only the current user and root can change a file.
package statefile
