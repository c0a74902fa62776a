// Package film renders terminal screens as SVG for the README and docs: a still, or a loop that browsers play without
// scripts. Capturing the screens is up to the caller. Start with Draw.
package film
