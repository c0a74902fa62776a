// Command measure runs the console against a lab cluster under load and prints each cost next to its budget. It is
// not a test, and figures from different runs or machines are not comparable. Start with the list in main.go, or run:
//
//	go run ./internal/testkit/measure [-seconds 30] [-load sysbench] [-only sources,server,first,console,hang,many] [-before BINARY]
//
// With -before, first, console and many also measure another binary, on the same servers at the same time.
package main
