// Package checklist orders the checks of a plan for the person who confirms it, in the console and in a terminal.
package checklist
