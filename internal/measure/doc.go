// Command measure runs the console against a lab cluster under load and prints each cost next to its budget. It is
// not a test, and figures from different runs or machines are not comparable. Start with the list in main.go, or run:
//
//	go run ./internal/measure [-seconds 30] [-load sysbench] [-only sources,server,first,console,hang,many]
package main
