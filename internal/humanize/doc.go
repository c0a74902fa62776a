// Package humanize formats counts, lists, sizes and durations for sentences, and compares words. It knows nothing of
// databases, and the short forms for table cells are in ui/draw. Start with words.go.
package humanize
