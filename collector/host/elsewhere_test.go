package host

import (
	"slices"
	"testing"
)

func TestAKeyringOutsideTheDataDirectoryBelongsToTheData(t *testing.T) {
	for options, want := range map[string][]string{
		"--early-plugin-load=keyring_file.so\n--keyring-file-data=/keys/ring": {"/keys/ring"},
		"--early-plugin-load=keyring_file.so":                                 {"/var/lib/mysql-keyring/keyring"},
		"--keyring-file-data=/data/ring":                                      nil,
	} {
		s := &State{}
		s.Data.Value.Dir, s.Options.Value.Values = "/data", ParseOptions(options)
		if got := s.places(); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", options, got, want)
		}
	}
}
