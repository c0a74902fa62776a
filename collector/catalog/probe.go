package catalog

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/scrub"
)

// A probe ends in a mistake of ours, so the server runs none of it. If it complains about that mistake, it has found no
// other before.
const mistake = scrub.ProbeMark

// ErrNoProbe means that the server does not answer probes as expected.
var ErrNoProbe = errors.New("the server cannot be asked about it")

// Refusal is a server's objection to the text of a probe.
type Refusal struct {
	Code uint16
	Text string
}

func (r *Refusal) Error() string { return r.Text }

// Text is a statement with what decides how it is read.
type Text struct{ SQL, Mode, Schema string }

// Syntax has the server parse a statement. It returns nil, a *Refusal or another error. The session is left in some database.
func Syntax(ctx context.Context, s *db.Session, t Text) error {
	// Names without a database are a mistake unless there is a default, whichever it is.
	if t.Schema == "" || s.Try(ctx, "USE "+quote.Name(t.Schema)+" /* "+mistake+" */") != nil {
		others, _ := column(ctx, s, "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME <> 'information_schema' LIMIT 1")
		if len(others) == 0 || s.Exec(ctx, "USE "+quote.Name(others[0])) != nil {
			return ErrNoProbe
		}
	}
	err := objection(prepare(ctx, s, t.SQL+"\n;"+mistake, t.Mode))
	if errors.As(err, new(*Refusal)) && objection(prepare(ctx, s, "DO 1\n;"+mistake, t.Mode)) != nil {
		return ErrNoProbe
	}
	return err
}

// Assignment has the server check a constant for a session's variable, which keeps its value. The results are as for Syntax.
func Assignment(ctx context.Context, s *db.Session, name, value string) error {
	const wrong = "SESSION sql_mode = '" + mistake + "'"
	err := objection(s.Try(ctx, "SET SESSION "+quote.Name(name)+" = "+value+", "+wrong))
	if errors.As(err, new(*Refusal)) && objection(s.Try(ctx, "SET "+wrong)) != nil {
		return ErrNoProbe
	}
	return err
}

var (
	plainWord = regexp.MustCompile(`^[a-zA-Z_]\w*$`)
	ending    = regexp.MustCompile(`\s*;` + mistake)
)

// BuiltIn reports whether a word before a bracket belongs to the server, and is not the name of a stored function.
func BuiltIn(ctx context.Context, s *db.Session, word string) (bool, error) {
	const noFunction, mayNotExecute, nameOfKeyword = 1305, 1370, 1630
	if err := s.Exec(ctx, "USE information_schema"); err != nil { // which has no stored functions
		return false, err
	}
	if !plainWord.MatchString(word) {
		return false, nil
	}
	err := prepare(ctx, s, "SELECT "+word+"() AS "+mistake, "")
	if _, _, answered := db.ServerError(err); err != nil && !answered {
		return false, err
	}
	return !db.IsServerError(err, noFunction, mayNotExecute, nameOfKeyword) && !db.IsServerError(err, db.Denied...), nil
}

func prepare(ctx context.Context, s *db.Session, sql, mode string) error {
	if err := s.Exec(ctx, "SET @galeratop = "+quote.Literal(sql)+", SESSION sql_mode = "+quote.Literal(mode)); err != nil {
		return err
	}
	return cmp.Or(s.Try(ctx, "PREPARE galeratop FROM @galeratop"), s.Exec(ctx, db.AsOurs))
}

func objection(err error) error {
	code, text, answered := db.ServerError(err)
	switch {
	case !answered:
		return cmp.Or(err, ErrNoProbe)
	case strings.Contains(text, "'"+mistake+"'"):
		return nil
	}
	return &Refusal{code, ending.ReplaceAllString(text, "")}
}
