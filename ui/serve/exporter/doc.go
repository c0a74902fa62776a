// Package exporter writes a snapshot as metrics, in the text format of Prometheus. Start with families in families.go, the table
// of all metrics. The alert rules and the dashboard that read them are in packaging/monitoring.
package exporter
