// Package serve answers the health checks of load balancers, and Prometheus, from the newest snapshot.
//
// Each snapshot becomes a table of answers: package judge says which nodes pass (round.go), and writer.go picks one of
// them. The connections only read the table (conn.go, answers.go). Start at Server in server.go.
package serve
