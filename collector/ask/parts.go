package ask

import (
	"context"
	"errors"

	"github.com/galeratop/galeratop/model"
)

// AskAll issues a statement, or all its parts.
func (s *Session) AskAll(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	if len(st.Parts) == 0 {
		err := s.Ask(ctx, st, sample, rows)
		if st.Dirty && IsServerError(err, errNotReady) {
			err = s.askDirty(ctx, st, sample, rows)
		}
		if err == nil && st.Then != nil {
			err = st.Then(s, ctx, sample)
		}
		return err
	}
	st.Start(sample)
	for _, part := range st.Parts {
		if part.Unless != nil && part.Unless(sample) {
			continue
		}
		switch err := s.Ask(ctx, part, sample, rows); {
		case err == nil:
		case Broken(err):
			return err
		case part.Refused != nil:
			part.Refused(sample, err)
		case !errors.Is(err, ErrNoForm):
			return err
		}
	}
	if st.Then != nil {
		if err := st.Then(s, ctx, sample); err != nil {
			return err
		}
	}
	if st.Done != nil {
		st.Done(sample)
	}
	return nil
}

// errNotReady is ER_UNKNOWN_COM_ERROR: "WSREP has not yet prepared node for
// application use".
const errNotReady = 1047

// askDirty runs one statement with wsrep_dirty_reads on.
func (s *Session) askDirty(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	if err := s.Exec(ctx, "SET SESSION wsrep_dirty_reads = ON"); err != nil {
		return err
	}
	asked := s.Ask(ctx, st, sample, rows)
	if Broken(asked) {
		return asked
	}
	return errors.Join(asked, s.Exec(ctx, "SET SESSION wsrep_dirty_reads = OFF"))
}
