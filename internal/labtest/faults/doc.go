// Package faults tests the diagnosis of injected faults, bottlenecks and pile-ups, on real servers.
package faults
