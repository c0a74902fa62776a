// Package ddlimpact judges the statements of a migration for a cluster as it is now: how long writes would stand still,
// what is in the way, what is dangerous, and how to do it best. It only reads. Start at Judge.
package ddlimpact
