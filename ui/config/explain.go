package config

import (
	"github.com/go-sql-driver/mysql"
)

// EXPLAIN on a statement's text may run the functions that it calls, with the caller's privileges. So it uses a
// separate account or is not done at all.

func (d *document) checkExplain(name string, e *explainAccount) error {
	where := func(key string) string { return d.where("clusters", name, "explain", key) }
	if deref(e.User) == "" && (e.User != nil || e.Password != nil || e.PasswordCommand != nil) {
		return &Error{Where: d.where("clusters", name, "explain"), What: "names no user"}
	}
	return checkPassword(where("password_command"), e.Password, e.PasswordCommand)
}

// explainer resolves the EXPLAIN account.
func (r *resolver) explainer(ask passwordSource) error {
	e := &r.cluster.Explain
	if e.User == nil {
		return nil
	}
	where := r.doc.where("clusters", r.name, "explain", "user")
	if *e.User == r.target.User {
		return &Error{Where: where, What: "is the account that monitors the cluster", Hint: "use a separate one with privileges on the data only"}
	}
	password := deref(e.Password)
	if e.PasswordCommand != nil && ask != nil {
		argv, err := commandWords(e.PasswordCommand)
		if err != nil {
			return err
		}
		if password, err = ask(r.doc.where("clusters", r.name, "explain", "password_command"), argv); err != nil {
			return err
		}
	}
	r.target.explainUser, r.target.explainPassword = *e.User, newSecret(password)
	return nil
}

// ExplainDriver returns the equivalent of Driver for the EXPLAIN account, or nil if there is none or the target is
// read-only.
func (t *Target) ExplainDriver() func(addr string) (*mysql.Config, error) {
	if t.explainUser == "" || t.ReadOnly {
		return nil
	}
	return func(addr string) (*mysql.Config, error) {
		return t.driver(addr, func(login *Target) (string, string) {
			if login.explainUser == "" { // it has left the file
				login = t
			}
			return login.explainUser, login.explainPassword()
		})
	}
}
