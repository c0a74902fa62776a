package ask

import (
	"errors"

	"github.com/galeratop/galeratop/model"
)

// hungError is a timeout after the port accepted the connection, which points to the server rather than the network.
type muteError struct{ error }

func (e *muteError) Unwrap() error { return e.error }

// markHung wraps such a timeout in a hungError.
func (w *wire) masked(err error) error {
	if err != nil && w.in != nil && KindOf(err) == model.FailTimeout {
		return &muteError{err}
	}
	return err
}

func isMute(err error) bool {
	_, mute := errors.AsType[*muteError](err)
	return mute
}
