// Package operator tests clusters under mariadb-operator, on real servers.
package operator
