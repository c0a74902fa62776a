// Package bundle writes everything known about an incident into one archive, with a timeline for the post-mortem. It
// draws no screens and changes no server. Start at Write in bundle.go.
package bundle
