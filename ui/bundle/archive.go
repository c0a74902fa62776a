package bundle

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// writeArchive writes the files, then the recording, as a tar.gz with a single directory.
func writeArchive(out io.Writer, dir string, at time.Time, files []file, recording string) error {
	zip := gzip.NewWriter(out)
	archive := tar.NewWriter(zip)
	put := func(name string, size int64, from io.Reader) error {
		h := &tar.Header{Name: path.Join(dir, name), Mode: 0o600, Size: size, ModTime: at, Format: tar.FormatPAX}
		if err := archive.WriteHeader(h); err != nil {
			return err
		}
		_, err := io.Copy(archive, from)
		return err
	}
	for _, f := range files {
		if err := put(f.name, int64(len(f.text)), strings.NewReader(f.text)); err != nil {
			return err
		}
	}
	in, err := os.Open(recording)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	return errors.Join(put("recording.gtr", info.Size(), in), archive.Close(), zip.Close())
}

// Name returns the default file name of a bundle.
func Name(cluster string, now time.Time) string {
	return "galeratop-" + fileName(cluster) + "-" + now.Format("20060102-150405") + ".tar.gz"
}

// fileName makes a server-supplied name safe to use in a file name.
func fileName(name string) string {
	clean := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r) {
			return r
		}
		return '_'
	}, name)
	return strings.TrimLeft(clean[:min(len(clean), 100)], ".-")
}

// folderFor names the folder within an archive. With the same name, it could not be unpacked beside it.
func folderFor(archive string) string {
	name := filepath.Base(archive)
	for _, ending := range []string{".tar.gz", ".tgz"} {
		if bare, found := strings.CutSuffix(name, ending); found && bare != "" {
			return bare
		}
	}
	return name + "-files"
}
