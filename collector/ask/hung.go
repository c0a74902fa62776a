package ask

import (
	"errors"

	"github.com/galeratop/galeratop/model"
)

// hungError is a timeout after the port accepted the connection, which points to the server rather than the network.
type hungError struct{ error }

func (e *hungError) Unwrap() error { return e.error }

// markHung wraps such a timeout in a hungError.
func (w *wire) markHung(err error) error {
	if err != nil && w.in != nil && KindOf(err) == model.FailTimeout {
		return &hungError{err}
	}
	return err
}

func isHung(err error) bool {
	_, mute := errors.AsType[*hungError](err)
	return mute
}
