// Package manual hands the pages of the manual from package main, which embeds them, to the command line.
package manual
