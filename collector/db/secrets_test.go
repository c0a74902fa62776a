package db

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// A new statement is found by itself, and fails here unless its texts go through package scrub.
func TestNoColumnOfTextBringsASecretIntoASample(t *testing.T) {
	isText, tried := regexp.MustCompile(`(?i)^info$|text|_error$|message|query$|statement$`), 0
	for _, st := range Statements() {
		for _, form := range st.Forms {
			sample, row, texts := startedSample(), make(Row, len(form.Columns)), 0
			for i, name := range form.Columns {
				row[i] = "1"
				if isText.MatchString(name) && name != "DIGEST_TEXT" { // the server has taken its values out
					row[i], texts = "ALTER USER a IDENTIFIED BY 'canary'", texts+1
				}
			}
			if texts == 0 || st.Row == nil {
				continue
			}
			if st.Start != nil {
				st.Start(sample)
			}
			st.Row(sample, row)
			tried++
			if hasCanary(reflect.ValueOf(sample)) {
				t.Errorf("%s keeps a password", st.Name)
			}
		}
	}
	if tried < 10 {
		t.Errorf("only %d forms have texts", tried)
	}
}

func startedSample() *model.Sample {
	sample := &model.Sample{}
	for _, st := range Slow {
		st.Start(sample)
	}
	sample.Slow.Replication.Sources = []model.Source{{Connection: "1"}}
	return sample
}

func hasCanary(v reflect.Value) (found bool) {
	switch v.Kind() {
	case reflect.Pointer:
		return !v.IsNil() && hasCanary(v.Elem())
	case reflect.Struct:
		for _, field := range v.Fields() {
			found = found || hasCanary(field)
		}
		return found
	}
	return strings.Contains(fmt.Sprint(v), "canary")
}
