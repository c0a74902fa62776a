// Package salvage tests what an application finds after salvage and its SQL, on real servers.
package salvage
