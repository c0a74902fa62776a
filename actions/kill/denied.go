package kill

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// explainDenied explains errors 1095 and 1979. Servers use them both for a missing privilege and for protected threads;
// only the message tells which.
func explainDenied(s *model.Server, code uint16, text string) string {
	if lower := strings.ToLower(text); strings.Contains(lower, "not owner") {
		return fmt.Sprintf("not killed: the account may not kill other accounts' threads: it lacks %s (error %d)", killGrant(s), code)
	}
	return fmt.Sprintf("not killed: the server protects this thread: %s (error %d)", text, code)
}

// killGrant returns the privilege needed to kill other accounts' threads.
func killGrant(s *model.Server) string {
	switch {
	case s.Flavour == model.FlavourMariaDB && s.Release >= 100502:
		return "CONNECTION ADMIN: GRANT CONNECTION ADMIN ON *.* TO the account"
	case s.Flavour != model.FlavourMariaDB && s.Release >= 80000:
		return "CONNECTION_ADMIN, and SYSTEM_USER against accounts that have it: GRANT CONNECTION_ADMIN ON *.* TO the account"
	}
	return "SUPER: GRANT SUPER ON *.* TO the account"
}
