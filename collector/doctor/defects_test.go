package doctor

import (
	"regexp"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestDefectsAreNamedOnTheReleasesThatHaveThem(t *testing.T) {
	ticket := regexp.MustCompile(`(MDEV|PS)-\d+`)
	for _, c := range []struct {
		flavour model.Flavour
		release model.Release
		want    string
	}{
		{model.FlavourMariaDB, 101119, ""},
		{model.FlavourMariaDB, 101118, "MDEV-40298"},
		{model.FlavourMariaDB, 100628, "MDEV-21102"},
		{model.FlavourMariaDB, 110803, "MDEV-40298 MDEV-36545 MDEV-21102"},
		{model.FlavourMariaDB, 100523, "MDEV-40298 MDEV-10653 MDEV-36545 MDEV-37360 MDEV-29421 MDEV-21102"},
		{model.FlavourPXC, 80032, "PS-8683"},
		{model.FlavourPXC, 80033, ""},
		{model.FlavourPXC, 50744, ""},
	} {
		var got []string
		for _, check := range defects(&model.Server{Flavour: c.flavour, Release: c.release}) {
			got = append(got, ticket.FindString(check.Text))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s %d has %q, want %q", c.flavour, c.release, got, c.want)
		}
	}
}
