package statements

import (
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/console"
)

// DigestText returns a normalised statement, with account names masked in privacy mode.
func DigestText(e *console.Env, form string) string {
	if !e.Privacy {
		return form
	}
	return e.Query(privacy.Form(form))
}
