// Package prometheus loads the past of node metrics from a Prometheus-compatible server that scrapes
// mysqld_exporter.
// It draws nothing and never contacts the cluster. Start at Read in history.go.
package prometheus
