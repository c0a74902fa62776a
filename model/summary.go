package model

import (
	"net/netip"
	"strings"
)

// Who is an account, a client host or a schema; with Table, it is a table of the schema Name.
type Who struct{ Name, Table string }

// Figure is one measure of work.
type Figure int

// The figures.
const (
	FigureTime    Figure = iota // seconds in statements, waits included
	FigureCalls                 // statements
	FigureRead                  // rows
	FigureSent                  // rows
	FigureChanged               // rows
	FigureAccess                // seconds in the storage engine

	numFigures
)

// Work holds the figures that a source has.
type Work [numFigures]Real

// SummarySource is what counts the work of a Summary.
type SummarySource string

// The sources, by the names of their variables.
const (
	SummaryPerfSchema SummarySource = "performance_schema"
	SummaryUserstat   SummarySource = "userstat"
)

// Summary is what a server has counted since its start, by account, client host, schema or table.
type Summary struct {
	Reading
	Source SummarySource // "": nothing counts
	Work   map[Who]Work  // of statements that have ended
	Cut    bool          // Work has only the busiest
	// Clients has all connections, however many there are. It is nil for tables, and where they cannot be read.
	Clients    map[Who]Clients
	ClientsCut bool // Clients has only those with the most connections
}

// Summary returns the field of one of the four summaries.
func (s *Slow) Summary(subject Subject) **Summary {
	switch subject {
	case SubjectByAccount:
		return &s.ByAccount
	case SubjectByHost:
		return &s.ByHost
	case SubjectBySchema:
		return &s.BySchema
	}
	return &s.ByTable
}

// DropSummaries forgets all summaries, and the profile.
func (s *Slow) DropSummaries() {
	s.ByAccount, s.ByHost, s.BySchema, s.ByTable, s.Profile = nil, nil, nil, nil, nil
}

// Clients are the connections of one Who.
type Clients struct {
	Connections, Running int64
	Elapsed              float64 // seconds that the running statements have taken so far
}

// WithoutPort strips the port from an address. Process lists omit the brackets around IPv6 addresses, so both forms are
// handled.
func WithoutPort(address string) string {
	if strings.Count(address, ":") == 1 {
		host, _, _ := strings.Cut(address, ":")
		return host
	}
	last := strings.LastIndexByte(address, ':')
	if last <= 0 || strings.Trim(address[last+1:], "0123456789") != "" {
		return address
	}
	host := address[:last]
	if strings.Contains(host, ":") && !strings.HasPrefix(host, "[") {
		if _, err := netip.ParseAddr(host); err != nil {
			return address // an IPv6 address without a port
		}
	}
	return strings.Trim(host, "[]")
}
