package config

import (
	_ "embed"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Sample is a commented config.toml. Lines with no space after the # are options that can be uncommented.
//
//go:embed sample.toml
var Sample string

// WriteSample writes a commented config.toml to a file readable only by its owner, creating parent directories.
// It never overwrites.
func WriteSample(path string) error {
	if path == "" {
		return &Error{What: "no home directory to put config.toml in", Hint: "set XDG_CONFIG_HOME"}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return &Error{What: "cannot write the sample configuration", Err: err}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return &Error{Where: path, What: "already exists and was left unchanged"}
	}
	if err != nil {
		return &Error{What: "cannot write the sample configuration", Err: err}
	}
	_, err = f.WriteString(Sample)
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return &Error{What: "cannot write the sample configuration", Err: err}
	}
	return nil
}
