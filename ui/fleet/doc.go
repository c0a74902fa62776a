// Package fleet watches several clusters at once, and lists them. The list and each console are programs of their own
// that take turns at the terminal, so no dialog, key or result can pass from one cluster to another.
package fleet
