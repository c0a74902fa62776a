// Package form lays out a plan for the person who confirms it. The console draws this form, and the command line
// prints it.
package form
