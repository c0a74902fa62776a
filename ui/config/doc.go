// Package config turns flags, environment, option files, login paths and config.toml into a Target: addresses,
// credentials and console settings. It never connects to a server, and runs no command but a password_command. Start at
// Resolve, which lists the order of precedence.
package config
