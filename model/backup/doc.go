// Package backup says what a snapshot knows of backups: the last one, whether binary logs reach back to it, and whether one
// is running. It does no I/O; package source finds the last one.
package backup
