// Package gtid parses and compares the transaction IDs of MariaDB and MySQL. It never talks to a server; what Position
// and Single return is safe in SQL, whatever the input. Start with Parse for MariaDB and ParseSet for MySQL.
package gtid
