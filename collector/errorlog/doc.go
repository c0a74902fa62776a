// Package errorlog turns the error log of a MariaDB, Percona XtraDB Cluster or MySQL server into typed events, and says
// why a start failed. It reads text, and neither servers nor hosts. Start at Read.
package errorlog
