// Package roster remembers each cluster's members on this machine, because a group stops listing a node as soon as it
// crashes or is cut off. It only stores them; package collector decides which to poll. Start at Clusters.Merge.
package roster
