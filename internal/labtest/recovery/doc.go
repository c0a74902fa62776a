// Package recovery tests recover and salvage, on real servers.
package recovery
