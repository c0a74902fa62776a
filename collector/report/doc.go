// Package report assembles the health report and renders it as self-contained HTML, Markdown or JSON. The checks are in
// schema and servers, the queries in gather. Start at report.go.
package report
