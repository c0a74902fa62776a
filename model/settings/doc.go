// Package settings describes server variables and provider options: which values are equivalent, which must match
// across nodes, and what a restart does to them. Judging whether a value is dangerous belongs in diagnosis. Start with
// ClassOf and DriftOf.
package settings
