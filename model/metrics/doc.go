// Package metrics keeps node metrics for graphs: the last minutes per tick, and a day per minute. Interpreting them
// belongs to galera and diagnosis, drawing them to ui. Start at metric.go.
package metrics
