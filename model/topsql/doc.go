// Package topsql ranks statements by the time they cost, from digest counters or else by sampling the process list.
// Normalising statements belongs in package sqltext. Start with Top.Add and Top.Rows.
package topsql
