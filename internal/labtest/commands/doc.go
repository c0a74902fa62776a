// Package commands tests logins, doctor, check and verify, on real servers.
package commands
