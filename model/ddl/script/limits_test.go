package script

import (
	"errors"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

func TestAFilePastALimitIsRefused(t *testing.T) {
	for text, want := range map[string]error{
		"SELECT " + strings.Repeat("(", 1000):                  nil,
		"SELECT " + strings.Repeat("(", 1001):                  sqlscan.ErrTooDeep,
		"SELECT /*! " + strings.Repeat("(", 1001) + " */":      sqlscan.ErrTooDeep,
		"SELECT " + strings.Repeat("/*! ", 1001):               sqlscan.ErrTooDeep,
		"SELECT " + strings.Repeat("/*! (1) */, ", 1001) + "1": nil,
		"SELECT '" + strings.Repeat("(", 1001) + "'":           nil,
		"SELECT " + strings.Repeat("1,", 500_000):              sqlscan.ErrTooLong,
		strings.Repeat("a;", maxStatements+1):                  ErrTooMany,
	} {
		if _, err := Read(strings.NewReader(text)); !errors.Is(err, want) {
			t.Errorf("%.30q: got %v, want %v", text, err, want)
		}
	}
}
