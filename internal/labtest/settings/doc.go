// Package settings tests galeratop under unusual server settings, on real servers.
package settings
