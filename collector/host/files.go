package host

import (
	"context"
	"errors"
	"io"
	"path"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// transferTimeout bounds the transfer of one file.
const transferTimeout = time.Hour

// Files reads large files of a host as the server's user.
type Files struct {
	Transport transport.Transport
	Host      string
	Facts     Facts
}

// List returns the paths that begin with a prefix, the last modified first.
func (f *Files) List(ctx context.Context, prefix string) (paths []string, err error) {
	dir := path.Dir(prefix)
	_, start := path.Split(prefix)
	if cleanPath(prefix) == "" {
		return nil, errors.New(model.Printable(prefix, 200) + " is not a plain path")
	}
	out, err := f.Transport.Run(ctx, f.Host, transport.ReadingAs(f.Facts.Account(), "ls", "-1t", dir))
	if err != nil {
		return nil, err
	}
	for name := range strings.SplitSeq(string(out.Stdout), "\n") {
		if name != "" && strings.HasPrefix(name, start) {
			paths = append(paths, path.Join(dir, name))
		}
	}
	return paths, nil
}

// Open streams a file that List has named. A failure is the error of a read.
func (f *Files) Open(ctx context.Context, file string) io.ReadCloser {
	ctx, cancel := context.WithCancel(ctx)
	from, to := io.Pipe()
	c := transport.ReadingAs(f.Facts.Account(), "cat", file)
	c.Timeout, c.Stdout = transferTimeout, to
	s := &fileStream{PipeReader: from, cancel: cancel}
	s.running.Go(func() {
		_, err := f.Transport.Run(ctx, f.Host, c)
		_ = to.CloseWithError(err)
	})
	return s
}

type fileStream struct {
	*io.PipeReader
	cancel  context.CancelFunc
	running safe.Workers
}

// Close ends the command.
func (s *fileStream) Close() error {
	defer s.running.Wait()
	s.cancel()
	return s.PipeReader.Close()
}
