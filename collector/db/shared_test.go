package db

import (
	"strconv"
	"testing"
	"unsafe"
)

func TestAWordOutlivesItsRowAndSharesItsMemory(t *testing.T) {
	buffer := []byte("Sending data")
	first, second := Row{buffer}.Word(0, 0), Row{[]byte("Sending data")}.Word(0, 0)
	clear(buffer) // as the driver does with the next row
	if first != "Sending data" || unsafe.StringData(first) != unsafe.StringData(second) {
		t.Errorf("%q and %q are not one text", first, second)
	}
	if got := (Row{[]byte("a\x1b[2Jbcdef")}).Word(0, 6); got != "a [2Jb…" {
		t.Errorf("%q is not printable and cut", got)
	}
}

func TestTextsThatDisplaceEachOtherStayThemselves(t *testing.T) {
	for i := range 3 * len(recentTexts) {
		if text := strconv.Itoa(i); shared(text) != text {
			t.Fatalf("%q became %q", text, shared(text))
		}
	}
}
