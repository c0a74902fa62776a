package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// box is a machine as far as it is asked who it is.
type box struct{ hostname, ip, options, debian string }

const shop = "--wsrep_cluster_address=gcomm://db1.shop,db2.shop\n"

var (
	db1      = box{hostname: "db1", ip: "10.0.0.1", options: shop}
	db2      = box{hostname: "db2", ip: "10.0.0.2", options: shop}
	namesake = box{hostname: "db2", ip: "10.9.0.2", options: shop + "--wsrep_node_name=db2\n"}
	natted   = box{hostname: "ip-7", ip: "172.16.0.7", options: shop + "--wsrep_node_address=10.0.0.2\n"}
)

func (b box) answer(argv []string) (out string, known bool) {
	line := strings.Join(argv, " ")
	switch {
	case argv[0] == "uname":
		return b.hostname, true
	case strings.Contains(line, "fib_trie"):
		return "0\n|-- " + b.ip + "\n/32 host LOCAL\n", true
	case strings.Contains(line, "/proc/net/tcp"):
		return "local_address\n", true
	case strings.Contains(line, "--version"):
		return "mariadbd  Ver 10.11.6-MariaDB for debian-linux-gnu on x86_64", true
	case strings.Contains(line, debianAccount):
		return b.debian, true
	case strings.Contains(line, "print_defaults"), strings.Contains(line, "print-defaults"):
		return b.options, true
	case strings.Contains(line, "getent"):
		ip := map[string]string{"db1.shop": db1.ip, "db2.shop": db2.ip}[argv[len(argv)-1]]
		return ip + " STREAM\n", ip != ""
	}
	return "", false
}

// site has the machines to which names lead. Other names are not reached.
type site struct {
	leads   map[string]box
	mutex   sync.Mutex
	stopped []string // addresses
}

func (s *site) way() transport.Transport {
	run := func(_ context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		b, reached := s.leads[name]
		if !reached {
			_, _ = fmt.Fprintln(stderr, "ssh: connect to host", name, "port 22: Connection refused")
			return 255, nil
		}
		if argv[0] == "stop" {
			s.mutex.Lock()
			defer s.mutex.Unlock()
			s.stopped = append(s.stopped, b.ip)
			return 0, nil
		}
		out, known := b.answer(argv)
		if !known {
			return 1, nil
		}
		_, err := io.WriteString(stdout, out)
		return 0, err
	}
	return transport.Transport{Prefix: sshPrefix, Through: run}
}

func codeOf(err error) string {
	if e, ok := errors.AsType[*transport.Error](err); ok {
		return string(e.Kind) + " " + e.Code
	}
	return fmt.Sprint(err)
}

var (
	refused    = codeOf(&transport.Error{Kind: transport.Unreachable, Code: access.CodeOtherMachine})
	notReached = codeOf(&transport.Error{Kind: transport.Unreachable})
	passed     = codeOf(nil)
)

func TestAHostCommandRunsNothingOnAnotherMachine(t *testing.T) {
	for name, c := range map[string]struct {
		leads map[string]box
		named []string
		want  string
	}{
		"the member":           {leads: map[string]box{"db1.shop": db1, "db2.shop": db2}, want: passed},
		"behind NAT":           {leads: map[string]box{"db1.shop": db1, "db2.shop": natted}, want: passed},
		"a namesake":           {leads: map[string]box{"db1.shop": db1, "db2.shop": namesake}, want: refused},
		"another member":       {leads: map[string]box{"db1.shop": db1, "db2.shop": db1}, want: refused},
		"down":                 {leads: map[string]box{"db1.shop": db1}, want: notReached},
		"nobody contradicts":   {leads: map[string]box{"db2.shop": namesake}, want: passed},
		"by the person's word": {map[string]box{"db1.shop": db1, "db2.shop": namesake}, []string{"db2.shop"}, passed},
	} {
		s := &site{leads: c.leads}
		way := s.way()
		way.Admit = (&command{open: s.way(), named: c.named, witnesses: []string{"db1.shop", "db2.shop"}}).admit
		_, err := way.Run(t.Context(), "db2.shop", transport.Command{Argv: []string{"stop"}})
		if got := codeOf(err); got != c.want || (len(s.stopped) == 1) != (c.want == passed) {
			t.Errorf("%s: %v; stopped %q", name, err, s.stopped)
		}
	}
}

func TestASlowWitnessAllowsReadingButNoChange(t *testing.T) {
	for delay, want := range map[time.Duration]string{
		5 * time.Second: refused, time.Hour: codeOf(&transport.Error{Kind: transport.BadName}),
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &site{leads: map[string]box{"db1.shop": db1, "db2.shop": namesake}}
			way, slow, answersAt := s.way(), s.way(), time.Now().Add(delay)
			slow.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
				for name == "db1.shop" && time.Now().Before(answersAt) {
					if time.Sleep(100 * time.Millisecond); ctx.Err() != nil {
						return 0, ctx.Err()
					}
				}
				return way.Through(ctx, name, argv, stdout, stderr)
			}
			way.Admit = (&command{open: slow, witnesses: []string{"db1.shop", "db2.shop"}}).admit
			if _, err := way.Run(t.Context(), "db2.shop",
				transport.Command{Argv: []string{"uname"}, OnlyReads: true}); err != nil {
				t.Error(err)
			}
			if _, err := way.Run(t.Context(), "db2.shop", transport.Command{Argv: []string{"stop"}}); codeOf(err) != want {
				t.Errorf("after %s: %v; stopped %q", delay, err, s.stopped)
			}
		})
	}
}

func TestOnlyALoginThatLeadsToTheMemberBecomesItsName(t *testing.T) {
	s := &SSH{asUser: (&site{leads: map[string]box{"db2": namesake, "second": db2}}).way()}
	listed := member.Member{Peer: model.Peer{Host: "db2.shop"}, Names: []string{"db2.shop", db2.ip}}
	m := &placed{Member: listed, choice: "db2", refuted: map[string]error{}}
	for _, step := range [][3]string{
		{"db2.shop", notReached, "db2"}, {"db2", refused, "db2.shop"}, {"second", passed, "second"},
	} {
		if err := s.try(t.Context(), m, step[0]); codeOf(err) != step[1] || m.name() != step[2] {
			t.Errorf("%s: %v; it is called %s", step[0], err, m.name())
		}
	}
}

func TestDebiansAccountStandsInOnlyForAnEmptyOne(t *testing.T) {
	const debian = "--user=debian-sys-maint\n--password=theirs\n"
	for _, c := range []struct {
		box
		want []string
	}{
		{box{debian: debian}, []string{"debian-sys-maint", "theirs"}},
		{box{debian: debian, options: "--password=own\n"}, []string{"root", "own"}},
		{box{debian: debian, options: "--user=dba\n"}, []string{"dba", ""}},
		{box{debian: "--user=other\n--password=\n"}, []string{"root", ""}},
	} {
		m := machine{(&site{leads: map[string]box{"db1": c.box}}).way(), "db1"}
		user, password := m.clientAccount(t.Context(), model.FlavourMariaDB)()
		if !slices.Equal(c.want, []string{user, password}) {
			t.Errorf("%+v: %s, %s", c.box, user, password)
		}
	}
}

func TestOnlyMariaDBIsExpectedToLetRootInWithoutAPassword(t *testing.T) {
	for _, c := range []struct {
		flavour        model.Flavour
		user, password string
		asks           bool
	}{
		{model.FlavourMariaDB, "", "", false},
		{model.FlavourPXC, "", "", true},
		{model.FlavourPXC, "", "in /root/.my.cnf", false},
		{model.FlavourMySQL, "dba", "that of root", true},
	} {
		found := &server{&member.Identity{Flavour: c.flavour}, func() (string, string) { return "root", c.password }}
		if s := (&SSH{servers: map[string]*server{"db1": found}}); s.MayNeedPassword(t.Context(), c.user) != c.asks {
			t.Errorf("%+v", c)
		}
	}
}

func TestConfiguredReadsOnlyTheOptionFilesOfEitherFlavour(t *testing.T) {
	for flavour, groups := range map[model.Flavour]string{model.FlavourMariaDB: "--mysqld", model.FlavourMySQL: "mysqld"} {
		run := func(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
			if argv[0] != "my_print_defaults" {
				t.Errorf("%s: it runs %q", flavour, argv)
			}
			if !slices.Contains(argv, groups) {
				return 2, nil
			}
			_, err := io.WriteString(stdout, shop+"--port=3307\n")
			return 0, err
		}
		id, err := Configured(t.Context(), transport.Transport{Prefix: sshPrefix, Through: run}, "db1", host.Facts{})
		if err != nil || !id.Galera || id.Own.SQLPort != 3307 || id.Flavour != flavour {
			t.Errorf("%s: %+v, %v", flavour, id, err)
		}
	}
}
