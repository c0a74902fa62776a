package db

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model/sqltext"
)

func TestADigestThatFillsTheServersBufferIsCut(t *testing.T) {
	for columns, cut := range map[int]bool{20: false, 27: true} {
		text := "SELECT " + strings.Repeat("`wide` . `customer_attribute_01` , ", columns) + "`wide`"
		if sqltext.IsCut(sqltext.Normalise(MarkCut(text))) != cut {
			t.Errorf("%d columns in %d bytes", columns, len(text))
		}
	}
}
