// Package managers tests clusters under Pacemaker and in Kubernetes, also under mariadb-operator, on real servers.
package managers
