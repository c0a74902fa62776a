package lookup

import "github.com/galeratop/galeratop/model"

// Evaluates reports whether a client runs a statement without a state, as MariaDB shows the code of a stored function.
func Evaluates(p *model.Process) bool { return p.State == "" && p.Query != "" && p.Command != "Killed" }
