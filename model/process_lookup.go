package model

// Evaluates reports whether a client runs a statement without a state, as MariaDB shows the code of a stored function.
func (p *Process) Evaluates() bool { return p.State == "" && p.Query != "" && p.Command != "Killed" }
