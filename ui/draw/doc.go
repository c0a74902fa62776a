// Package draw renders fixed-width lines: styles, symbols, numbers, sparklines, sections and formatted SQL. It knows
// about levels, states and unknown values, but not about clusters. Start at line.go.
package draw
