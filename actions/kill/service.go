package kill

import (
	"fmt"
	"math"
	"strconv"

	"github.com/galeratop/galeratop/model"
)

// Service is how the clients fare, on all nodes together.
type Service struct {
	Known bool

	// These are for one second.
	Commits float64
	Reads   float64 // without the statement that the selector covers
	Refused float64 // logins
	Killed  float64 // by us

	Waiting     float64 // other clients with a statement under way, on average
	Connections float64 // in use at the end

	copies float64 // that ran, on average
}

func (s *Service) String() string {
	const text = "%s commits, %s reads and %s refused logins a second, %.0f waiting, %.0f connections"
	return fmt.Sprintf(text, Rate(s.Commits), Rate(s.Reads), Rate(s.Refused), s.Waiting, s.Connections)
}

// Rate formats a figure of a Service with two digits.
func Rate(v float64) string {
	return strconv.FormatFloat(model.R(math.Round(10*v)/10).Rounded(2).V, 'f', -1, 64)
}
