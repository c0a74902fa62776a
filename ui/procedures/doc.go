// Package procedures is the console's step-by-step screen for recoveries and rolling restarts. It does not choose the
// next step; a steps.Guide does. Start at walkthrough.go.
package procedures
