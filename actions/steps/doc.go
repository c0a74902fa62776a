// Package steps defines what a step-by-step procedure shows, asks and runs. Choosing the steps belongs in recovery and
// rolling, and presenting them in the console and the command line. Start with Guide.
package steps
