package check

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// Kind is one kind of fault.
type Kind struct {
	ID          string
	Name        string // heading for its faults: "Tables without a primary key"
	Level       model.Level
	Why         string // why it matters, especially in a cluster
	ClusterOnly bool   // skipped for standalone servers
}

// Check looks for one kind of fault in a T.
type Check[T any] struct {
	Kind
	Find func(T) []Fault
}

// Fault is one problem found by a check.
type Fault struct {
	Object   string      // what it is about
	Level    model.Level // overrides the kind's level if set
	Title    string
	Evidence []model.Evidence
	Do       []string
	SQL      string
	Cost     string
	// Accounts are those, as user@host, that Title and Evidence may name.
	Accounts []string
}

// Fact returns a piece of evidence.
func Fact(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: value}
}

// Run runs the checks and prefixes object names with within.
func Run[T any](checks []Check[T], of T, cluster bool, within string) []model.Finding {
	var out []model.Finding
	for i := range checks {
		c := &checks[i]
		if c.ClusterOnly && !cluster {
			continue
		}
		for _, f := range c.Find(of) {
			found := printable(model.Finding{
				Rule: c.ID, About: within + f.Object, Level: cmp.Or(f.Level, c.Level), Kind: model.KindStanding,
				Title: f.Title, Evidence: f.Evidence, Why: c.Why, Do: f.Do, SQL: f.SQL, Cost: f.Cost,
			})
			found.Blame.Subject = found.About
			out = append(out, marked(found, f.Accounts))
		}
	}
	return out
}

// marked marks the accounts in a finding. They are found by their text because names are verbatim until printable, and
// could otherwise forge a mark. Definitions and normalised statements are public.
func marked(f model.Finding, accounts []string) model.Finding {
	pairs := make([]string, 0, 2*len(accounts))
	for _, account := range accounts {
		account = model.Printable(account, 0)
		if at := strings.LastIndexByte(account, '@'); at >= 0 {
			pairs = append(pairs, account, mark.User(account[:at])+"@"+mark.Host(account[at+1:]))
		}
	}
	drafts := strings.NewReplacer(pairs...)
	for _, text := range f.Texts() {
		*text = drafts.Replace(*text)
	}
	return mark.Finding(f)
}

// Kinds returns the kind of each check.
func Kinds[T any](checks []Check[T]) []Kind {
	out := make([]Kind, len(checks))
	for i := range checks {
		out[i] = checks[i].Kind
	}
	return out
}

// IDs returns the ID of each check.
func IDs[T any](checks []Check[T]) []string {
	out := make([]string, len(checks))
	for i := range checks {
		out[i] = checks[i].ID
	}
	return out
}

// printable strips control characters. Up to this point names are kept verbatim, so that they can be quoted in
// statements.
func printable(f model.Finding) model.Finding {
	const most = 400
	f.About, f.Title = model.Printable(f.About, most), model.Printable(f.Title, most)
	for i := range f.Evidence {
		e := &f.Evidence[i]
		e.Variable, e.Value = model.Printable(e.Variable, most), model.Printable(e.Value, most)
	}
	for i := range f.Do {
		f.Do[i] = model.Printable(f.Do[i], most)
	}
	return f
}

// Copyable returns sql, or "" if it has control characters or a backslash, which a terminal or the client would
// interpret.
func Copyable(sql string) string {
	if sql != model.Printable(sql, 0) || strings.ContainsRune(sql, '\\') {
		return ""
	}
	return sql
}
