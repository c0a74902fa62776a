// Package privacy redacts snapshots: it masks literals and gives users and hosts pseudonyms that are the same on every
// console of a cluster. The masking of SQL text itself belongs in package sqltext. Start at Redactor.Snapshot.
package privacy
