// Package faults tests the diagnosis of injected faults and bottlenecks, on real servers.
package faults
