// Package timeline merges the error logs of several nodes into one account: what happened in which order, and what it
// means. It reads no servers and no hosts. Start at Read; Teller has the words for a single event.
package timeline
