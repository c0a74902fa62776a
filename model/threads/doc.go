// Package threads interprets process and lock lists: what a thread does, what blocks it, and whether it may be killed.
// It sees one snapshot at a time and keeps no history. Start with Threads and Waits.
package threads
