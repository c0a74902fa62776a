// Package protocol implements as much of the server side of the MySQL protocol as the simulator needs:
// mysql_native_password and text result sets. It knows nothing about SQL or Galera. Start with Handshake and Answer in
// conn.go.
package protocol
