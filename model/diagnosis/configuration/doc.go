// Package configuration has the rules about settings and versions, and compares the settings of all nodes. What a
// setting means and which must match belongs in package settings. Start with Rules, and with risky for dangerous
// values.
package configuration
