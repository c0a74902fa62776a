// Package serve answers the health checks of load balancers, and Prometheus, from the newest snapshot.
//
// A judge turns each snapshot into a table of answers (judge.go). It ranks the nodes and passes the best rank that there
// is, so that doubt never takes the last node out. sides.go decides a split brain, and writer.go picks the writer. The
// connections only read the table (conn.go, answers.go). Start at Server in server.go.
package serve
