package walkthrough

import (
	"errors"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTypeAheadConfirmsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keyboard := newLineReader()
		in, hands := io.Pipe()
		go keyboard.listen(in)
		types := func(text string) {
			_, _ = io.WriteString(hands, text)
			synctest.Wait()
		}
		types("shop\nshop\n") // the name, and once more by mistake
		time.Sleep(time.Second)
		keyboard.promptedAt = time.Now()
		time.Sleep(time.Second)
		types(" db1 \n")
		var early []string
		text, err := keyboard.next(t.Context(), func(text string) { early = append(early, text) })
		if text != "db1" || err != nil || !slices.Equal(early, []string{"shop", "shop"}) {
			t.Errorf("%q counts, %q do not: %v", text, early, err)
		}
		types("q\n") // leaves, whenever it was typed
		keyboard.promptedAt = time.Now().Add(time.Second)
		if _, err := keyboard.next(t.Context(), nil); !errors.Is(err, ErrLeft) {
			t.Error("q was typed, and it goes on")
		}
		_ = hands.Close()
		if _, err := keyboard.next(t.Context(), nil); !errors.Is(err, ErrLeft) {
			t.Error("the input has ended, and it goes on")
		}
	})
}
