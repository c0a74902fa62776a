package overload

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Sign is what shows that a statement runs inside a CALL. No kill of such a statement is harmless: KILL QUERY leaves
// half a transaction, and after KILL CONNECTION a proxy can repeat what was committed.
type Sign string

// The signs, the surest first.
const (
	NoSign       Sign = ""
	SignCall     Sign = "the statement is a CALL"
	SignNested   Sign = "performance_schema shows it inside a CALL"
	SignProxy    Sign = "ProxySQL shows a CALL on its connection"
	SignVariable Sign = "its text has the variables of a routine"
	SignBody     Sign = "a stored procedure has this very statement"
	SignDefiner  Sign = "the server shows the definer of a routine in place of the client"
	SignRate     Sign = "CALLs begin as often as its copies do"
	SignUnread   Sign = "the server runs CALLs, and mysql.proc cannot be read"
)

// Calls finds the signs among the threads of one server. The process list shows only the innermost statement.
type Calls struct {
	known   *model.Procedures // nil until they are read
	running []model.Process
	forms   sqltext.Forms
	crowds  map[string]*crowd // by normal form; nil until they are needed
}

// crowd is the copies of one statement.
type crowd struct {
	copies           int
	youngest, oldest time.Duration
}

// CallsOn goes by a node's newest sample.
func CallsOn(n *model.Node) *Calls { return CallsAmong(n.Found.Procedures, n.Sample.Processes.Rows) }

// CallsAmong goes by a reading of the caller's own.
func CallsAmong(known *model.Procedures, running []model.Process) *Calls {
	return &Calls{known: known, running: running}
}

const variableMark = "NAME_CONST("

var (
	call    = regexp.MustCompile(`(?is)^(\s|/\*.*?\*/)*call\s`)
	dynamic = regexp.MustCompile(`(?i)\bexecute\s`)
)

// IsCall reports whether a statement is a CALL.
func IsCall(query string) bool { return call.MatchString(query) }

// Port returns what tells a proxy's connections apart on the server, where a routine can change a row's host.
func Port(address string) string { return address[strings.LastIndex(address, ":")+1:] }

// Sign returns the surest sign of one thread.
func (c *Calls) Sign(p *model.Process) Sign {
	switch {
	case !p.Active() || p.Query == "":
		return NoSign
	case IsCall(p.Query):
		return SignCall
	case c.known != nil && c.known.Calls == 0: // then it is a stored function or a trigger, which cannot commit
		return NoSign
	case strings.Contains(p.Statement(), variableMark) && !c.isOfFunction(p):
		return SignVariable
	case c.known == nil:
		return NoSign
	case slices.Contains(c.known.Proxied, Port(p.Host)):
		return SignProxy
	case c.isNested(p):
		return SignNested
	case hasStatement(c.known.Bodies[p.DB], p.Query):
		return SignBody
	}
	return c.indirectSign(p)
}

// indirectSign is for a statement that no routine is known to have.
func (c *Calls) indirectSign(p *model.Process) Sign {
	switch {
	case HasStaticBodies(c.known, p.DB):
		return NoSign
	case showsDefiner(p):
		return SignDefiner
	case c.beginsWithCalls(p):
		return SignRate
	case c.known.Unread && !c.known.Traced && p.DB != "": // a procedure runs in its own schema
		return SignUnread
	}
	return NoSign
}

// SignOfForm returns the sign that a normal form shows by itself.
func SignOfForm(form string) Sign {
	switch {
	case IsCall(form):
		return SignCall
	case strings.Contains(strings.ToUpper(form), variableMark):
		return SignVariable
	}
	return NoSign
}

// OfMost returns the sign of some copies, if at least half of them show one.
func (c *Calls) OfMost(copies []*model.Process) (sign Sign) {
	count := 0
	for _, p := range copies {
		if own := c.Sign(p); own != NoSign {
			sign, count = own, count+1
		}
	}
	if 2*count < len(copies) {
		return NoSign
	}
	return sign
}

// HasStaticBodies reports whether the routines of a schema were read, and build no statement as they run.
func HasStaticBodies(known *model.Procedures, schema string) bool {
	body, read := known.Bodies[schema]
	return read && !dynamic.MatchString(body)
}

// MayName reports whether the text of routines has a table's name, or builds statements that could have it.
func MayName(bodies, table string) bool {
	name := regexp.MustCompile(`(?i)(^|[^\w$])` + regexp.QuoteMeta(strings.ToValidUTF8(table, "")) + `($|[^\w$])`)
	return name.MatchString(bodies) || dynamic.MatchString(bodies)
}

func (c *Calls) isNested(p *model.Process) bool {
	start, cut := strings.CutSuffix(c.forms.Of(p.Query), sqltext.CutMark)
	same := func(form string) bool { return form == start || (cut && strings.HasPrefix(form, start)) }
	return slices.ContainsFunc(c.known.Nested, same)
}

// isOfFunction reports whether a statement is in a stored function that no procedure uses.
func (c *Calls) isOfFunction(p *model.Process) bool {
	return c.known != nil && hasStatement(c.known.Functions[p.DB], p.Query) && !hasStatement(c.known.Bodies[p.DB], p.Query)
}

// rewritten matches from where the server may show other words than the routine has: a variable, the values of a
// LIMIT, or the last word before a cut, which may be the start of either.
var rewritten = regexp.MustCompile(`(?i) ?NAME_CONST\(| limit | \S*…$`)

// hasStatement compares the values too: a client that sends the same shape with other values is no routine.
func hasStatement(body, query string) bool {
	text := strings.Join(strings.Fields(query), " ")
	if at := rewritten.FindStringIndex(text); at != nil {
		return strings.Contains(body, text[:at[0]])
	}
	return strings.Contains(body, text+";") || strings.Contains(body, text+" ;")
}

// showsDefiner goes by the host. That of an account is often a pattern, or localhost, and the port stays the client's.
func showsDefiner(p *model.Process) bool {
	return strings.ContainsAny(p.Host, "%/") || strings.HasPrefix(p.Host, "localhost:")
}

// beginsWithCalls reports whether enough CALLs begin to account for a crowd of copies that keeps being renewed.
func (c *Calls) beginsWithCalls(p *model.Process) bool {
	const leastCopies, renewedWithin = 4, 5 * time.Second
	if c.known.PerSecond == 0 {
		return false
	}
	like := c.crowdOf(p)
	if like == nil || like.copies < leastCopies || like.youngest > renewedWithin {
		return false
	}
	begun := float64(like.copies) / (like.oldest + time.Second).Seconds() // many lists count whole seconds
	return 2*c.known.PerSecond >= begun
}

func (c *Calls) crowdOf(p *model.Process) *crowd {
	if c.crowds == nil {
		c.crowds = map[string]*crowd{}
		for i := range c.running {
			c.addToCrowd(&c.running[i])
		}
	}
	return c.crowds[c.forms.Of(p.Query)]
}

func (c *Calls) addToCrowd(p *model.Process) {
	if !p.Active() {
		return
	}
	form := c.forms.Of(p.Query)
	if c.crowds[form] == nil {
		c.crowds[form] = &crowd{youngest: p.Time}
	}
	like := c.crowds[form]
	like.copies++
	like.youngest, like.oldest = min(like.youngest, p.Time), max(like.oldest, p.Time)
}

var (
	variable = regexp.MustCompile(
		`NAME_CONST\('[^']*',(?:_\w+)?([A-Z]*'(?:[^'\\]|\\.|'')*'|[^()']+)(?: COLLATE '\w+')?\)`)
	intoFile      = regexp.MustCompile(`(?i)\sinto\s+(out|dump)file\b`)
	intoVariables = regexp.MustCompile("(?i)\\sinto\\s+[@\\w`]+(\\s*,\\s*[@\\w`]+)*")
)

// OutsideRoutine returns a routine's statement as a client would write it, so that it can be explained.
func OutsideRoutine(query string) string {
	if !strings.Contains(query, variableMark) && !humanize.ContainsFold(query, "into") {
		return query
	}
	query = variable.ReplaceAllString(query, "$1")
	if Selects.MatchString(sqltext.Normalise(query)) && !intoFile.MatchString(query) {
		return intoVariables.ReplaceAllString(query, "")
	}
	return query
}
