// Package schema checks tables, indexes, keys and stored programs for what causes trouble in a Galera cluster. It
// queries no server; package gather does. Start at check.go.
package schema
