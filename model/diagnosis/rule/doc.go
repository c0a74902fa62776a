// Package rule has the building blocks of rules: the view of a cluster, the bounded memory of earlier snapshots, and
// evidence helpers. The rules and their texts are in the sibling packages. Start with Rule, View and Past.
package rule
