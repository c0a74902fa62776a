package diagnosis

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// quotable lists the fields of a snapshot that a sentence may have only in a marked part, as Type.Field.
var quotable = []string{
	"Process.User", "Process.Host", "Process.Query", "Processes.Error", "Reading.Error", "Failure.Text", "Exit.Line", "Outage.Line",
	"Outage.Unread", "ReplicationError.Text", "Source.User", "Source.Failed", "Tally.Name",
}

// forgotten is the set of complaints about marks, from every finding of every test.
var forgotten sync.Map

// checked is the set of findings that were looked at, without their numbers.
var checked sync.Map

func noDigit(r rune) rune {
	if unicode.IsDigit(r) {
		return -1
	}
	return r
}

// checkMarks notes if a rule quotes a client or a server outside a mark, or marks a field that is not split.
func checkMarks(id string, v *rule.View, draft model.Finding) {
	draft = step.Render(draft, step.Of(&draft))
	if _, done := checked.LoadOrStore(strings.Map(noDigit, fmt.Sprint(id, draft.Title, draft.Do, draft.Evidence)), true); done {
		return
	}
	f := mark.Finding(draft)
	if all, _ := json.Marshal(f); mark.Plain(string(all)) != string(all) {
		forgotten.Store(id+" marks a field that Finding.Texts lacks", true)
	}
	var own strings.Builder
	for in, text := range f.Texts() {
		for _, m := range slices.Backward(mark.Of(f.Marks, in)) {
			*text = (*text)[:m.From] + "?" + (*text)[m.To:]
		}
		own.WriteString(*text + "\n")
	}
	if strings.Count(f.Title, ": ") > 1 { // by now without what it quotes
		forgotten.Store(id+" has more than one colon in its title: "+f.Title, true)
	}
	eachQuotable(reflect.ValueOf(v.Snapshot.Whole()), "", func(field, value string) {
		if hasWords(own.String(), value) && !alsoOurs(value) {
			forgotten.Store(fmt.Sprintf("%s has the %s %q without a mark; see package mark", id, field, value), true)
		}
	})
}

// alsoOurs reports whether rules have the same words as a value of the tests without quoting it.
func alsoOurs(value string) bool {
	return slices.Contains([]string{model.SystemUser, "backup", "db3"}, value) || strings.HasPrefix(value, "shop.log") ||
		strings.HasPrefix(value, "the account lacks ") || value == threads.DescribeDDL(&model.Process{Query: value})
}

func eachQuotable(v reflect.Value, field string, do func(field, value string)) {
	switch v.Kind() {
	case reflect.String:
		if v.Len() > 0 && slices.Contains(quotable, field) {
			do(field, v.String())
		}
	case reflect.Pointer:
		eachQuotable(v.Elem(), field, do)
	case reflect.Slice:
		for i := range v.Len() {
			eachQuotable(v.Index(i), field, do)
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() {
				eachQuotable(value, v.Type().Name()+"."+f.Name, do)
			}
		}
	}
}

// hasWords reports whether text has words, and not just as a part of longer ones.
func hasWords(text, words string) bool {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }
	spaced := func(s string) string { return " " + strings.Join(strings.FieldsFunc(s, separates), " ") + " " }
	return strings.Contains(text, words) && strings.Contains(spaced(text), spaced(words))
}

func forgottenMarks() (err error) {
	for complaint := range forgotten.Range {
		err = errors.Join(err, fmt.Errorf("%v", complaint))
	}
	return err
}
