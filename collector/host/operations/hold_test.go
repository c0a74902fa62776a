package operations

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

// heldHost has some units. systemd sees their drop-ins only after a reload.
type heldHost struct {
	units, files, seen []string
	refuses            string // any command with this in it
}

func (h *heldHost) run(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
	switch line := strings.Join(argv, " "); {
	case h.refuses != "" && strings.Contains(line, h.refuses):
		return 1, nil
	case argv[0] == "find":
		h.files = append(h.files, argv[3])
	case argv[0] == "rm":
		h.files = slices.DeleteFunc(h.files, func(file string) bool { return file == argv[3] })
	case argv[0] == "ls":
		_, _ = fmt.Fprintln(stdout, strings.Join(h.files, "\n"))
	case line == "systemctl daemon-reload":
		h.seen = slices.Clone(h.files)
	case argv[0] == "systemctl":
		for _, name := range argv[4:] {
			name, load, dropIn := strings.TrimSuffix(name, ".service"), "not-found", ""
			if slices.Contains(h.units, name) {
				load = "loaded"
			}
			if slices.Contains(h.seen, host.HoldFile(name)) {
				dropIn = host.HoldFile(name)
			}
			_, _ = fmt.Fprintf(stdout, "Id=%s.service\nLoadState=%s\nActiveState=inactive\nDropInPaths=%s\n\n",
				name, load, dropIn)
		}
	}
	return 0, nil
}

func TestAServerIsHeldOnlyWhenSystemdShowsItOnAllItsUnits(t *testing.T) {
	pxc := []string{"mysql", "mysql@bootstrap"}
	for name, c := range map[string]struct {
		flavour model.Flavour
		host    heldHost
		held    bool
	}{
		"the usual unit":      {model.FlavourMariaDB, heldHost{units: []string{"mariadb"}}, true},
		"another unit":        {model.FlavourMySQL, heldHost{units: []string{"mysql"}}, true},
		"PXC":                 {model.FlavourPXC, heldHost{units: pxc}, true},
		"only the first unit": {model.FlavourPXC, heldHost{units: pxc, refuses: "=!" + host.HoldFile(pxc[1])}, false},
		"no reload":           {model.FlavourPXC, heldHost{units: pxc, refuses: "daemon-reload"}, false},
		"no answer":           {model.FlavourPXC, heldHost{units: pxc, refuses: "DropInPaths"}, false},
	} {
		way, facts := transport.Transport{Prefix: []string{}, Through: c.host.run}, host.Facts{Flavour: c.flavour}
		s, err := Detect(t.Context(), way, "localhost", c.flavour, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = s.Do(t.Context(), way, "localhost", Hold, facts, nil)
		state := &host.State{}
		state.Hold, state.HoldGap = host.NewReader(t.Context(), way, "localhost", facts).Hold()
		if (err == nil) != c.held || state.Held() != c.held || state.Hold == "" {
			t.Errorf("%s: %v; %q, %q", name, err, state.Hold, state.HoldGap)
		}
		if c.held && len(c.host.seen) != len(c.host.units) {
			t.Errorf("%s: only %q", name, c.host.seen)
		}
		s.Complete(state)
		if _, _ = s.Do(t.Context(), way, "localhost", Lift, facts, nil); len(c.host.files) > 0 {
			t.Errorf("%s: %q is left", name, c.host.files)
		}
	}
}

func TestAHoldThatSudoAllowsOnlyInPartNamesTheDoctor(t *testing.T) {
	way := fakeHost(t, `case "$*" in find*bootstrap*) echo "sudo: a password is required" >&2; exit 1;;
systemctl*) printf 'Id=mysql@bootstrap.service\nLoadState=loaded\nActiveState=inactive\n\n'
	printf 'Id=mysql.service\nLoadState=loaded\n';; esac`)
	s, err := Detect(t.Context(), way, "db1", model.FlavourPXC, nil)
	hosttest.Must(t, err)
	_, err = s.Do(t.Context(), way, "db1", Hold, host.Facts{}, nil)
	if transport.KindOf(err) != transport.Denied || !strings.Contains(err.Error(), "galeratop doctor") {
		t.Errorf("want a refusal that names galeratop doctor, got %v", err)
	}
}
