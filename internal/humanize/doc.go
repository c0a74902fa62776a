// Package humanize formats counts, lists, sizes and durations for sentences, compares words, and wraps the prose of
// commands. It knows nothing of databases, and the short forms for table cells are in ui/draw. Start with words.go.
package humanize
