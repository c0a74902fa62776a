package bounded

// Buffer collects what a program prints, up to Limit bytes.
type Buffer struct {
	Limit int64
	Bytes []byte
	Err   error // a TooLargeError, once more was written; the program then dies of a broken pipe, which says less
}

func (b *Buffer) Write(p []byte) (int, error) {
	if int64(len(b.Bytes)+len(p)) > b.Limit {
		b.Err = &TooLargeError{b.Limit}
		return 0, b.Err
	}
	b.Bytes = append(b.Bytes, p...)
	return len(p), nil
}
