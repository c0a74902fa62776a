package tty

import (
	"errors"
	"os"
)

// Unfit returns why the console cannot be shown, or nil.
func Unfit(onTerminal bool) error {
	const instead = "use galeratop check, or galeratop record"
	if !onTerminal {
		return errors.New("the console needs a terminal; without one " + instead)
	}
	if name := os.Getenv("TERM"); name == "dumb" || name == "" {
		return errors.New("TERM=" + name + " cannot show the console; " + instead)
	}
	return nil
}
