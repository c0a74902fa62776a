// Package commands tests logins and single commands on real servers, also on replicas and with unusual settings.
package commands
