// Package collector discovers servers, polls each independently and assembles one snapshot per tick, at a bounded cost:
// two round trips per node and tick, one poll in flight, a deadline on everything. The SQL belongs in package db and
// the conclusions in diagnosis. Start at Collector.Run, then assembler.go.
package collector
