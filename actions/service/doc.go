// Package service defines the actions on nodes' hosts: starting, stopping, killing, upgrading and bootstrapping
// servers, and changing the files of stopped ones. The commands and their transport belong below collector/host. Start
// with hostRow in service.go: each operation is a table row made of tasks.
package service
