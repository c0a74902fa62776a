package balancer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

const someColumns = "# pxname,svname,type,status,weight,bck,mode,algo,check_status,check_code,addr,tracked,\n"

func TestWhoGetsNewClientsOfAnHAProxy(t *testing.T) {
	const active, standby, down, draining = model.BackendActive, model.BackendStandby, model.BackendDown, model.BackendDraining
	for rows, want := range map[string][]model.BackendState{
		"p,a,2,UP,1,0\np,b,2,UP 1/2,1,0\np,c,2,UP,1,1":                  {active, active, standby},
		"p,a,2,DOWN 1/2,1,0\np,b,2,UP,1,1\np,c,2,UP,1,1":                {down, active, standby},
		"p,a,2,UP,0,0\np,b,2,DRAIN (agent),1,1\np,c,2,no check,1,1":     {draining, draining, active},
		"p,a,2,UP,1,0\np,b,2,UP,1,0\np,BACKEND,1,UP,2,0,tcp,first":      {active, standby},
		"p,a,2,UP,1,0,tcp,,L4OK,,h:1\np,slot,2,MAINT (resolution),1,0,": {active},
		"p,a,2,ASLEEP,1,0\nweb,a,2,UP,1,0,http":                         {down},
	} {
		pools, err := parseStats(someColumns+rows, &Settings{})
		got := backendsOf(pools)
		if err != nil || !slices.EqualFunc(got, want, func(b model.Backend, s model.BackendState) bool { return b.State == s }) {
			t.Errorf("%s\n%+v, %v", rows, got, err)
		}
	}
}

func TestTheRoleOfAPool(t *testing.T) {
	for pool, want := range map[string]model.PoolRole{
		"galera-replica-nodes": model.PoolReads, "mysql_ro": model.PoolReads, "mariadb": model.PoolWrites,
		"read-write": model.PoolWrites, "prod": model.PoolWrites,
	} {
		if got, wanted := new(Settings).roleOf(pool); got != want || !wanted {
			t.Errorf("%s is for %s", pool, got)
		}
	}
	named := Settings{Writes: []string{"ro"}}
	if role, _ := named.roleOf("ro"); role != model.PoolWrites {
		t.Error("the configuration does not decide")
	}
	if _, wanted := named.roleOf("other"); wanted {
		t.Error("a pool that is not named is wanted")
	}
}

// socketThat returns a client of a socket that reads a line and then does this.
func socketThat(does func(net.Conn)) Client {
	return socketThatAnswers(func(conn net.Conn, _ string) { does(conn) })
}

func socketThatAnswers(does func(conn net.Conn, line string)) Client {
	return New(&Settings{Kind: model.BalancerHAProxy, Address: "/s", Dial: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			line, _ := bufio.NewReader(far).ReadString('\n')
			does(far, line)
			_ = far.Close()
		}()
		return near, nil
	}})
}

func TestASocketThatIsNotHAProxysIsSurvived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := socketThat(func(c net.Conn) { _, _ = io.WriteString(c, "Unknown \x1b[2Jcommand\n\n") }).Read(ctx)
		if e, ok := errors.AsType[*Error](err); !ok || strings.Contains(e.Text, "\x1b") {
			t.Errorf("another program: %q", err)
		}
		_, err = socketThat(func(c net.Conn) { _, _ = c.Write(make([]byte, 2*maxAnswer)) }).Read(ctx)
		if !errors.Is(err, errTooLong) {
			t.Errorf("an endless answer: %v", err)
		}
		_, err = socketThat(func(c net.Conn) { _, _ = io.Copy(io.Discard, c) }).Read(ctx)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("no answer: %v", err)
		}
	})
}

func TestANameCannotAddACommandForHAProxy(t *testing.T) {
	c := socketThat(func(net.Conn) { t.Error("something was sent") })
	if c.Apply(t.Context(), Drain, []model.Backend{{Pool: "p", Name: "a state ready;b"}}) == nil {
		t.Error("it is not refused")
	}
}

// withSessions returns an HAProxy that lists so many sessions, and answers the look-up of one with dump.
func withSessions(count int, dump func(id string) string) Client {
	return socketThatAnswers(func(conn net.Conn, line string) {
		var answer strings.Builder
		for command := range strings.SplitSeq(strings.TrimSpace(line), ";") {
			if id, one := strings.CutPrefix(command, "show sess "); one {
				answer.WriteString(dump(id) + "\n")
				continue
			}
			for i := range count {
				fmt.Fprintf(&answer, "0x%d: src=a:1\n", i)
			}
			answer.WriteString("\n")
		}
		_, _ = io.WriteString(conn, answer.String())
	})
}

func TestOnlyASessionThatIsCertainNamesItsClient(t *testing.T) {
	const session = "0x0: source=a:1\n  backend=p (id=3) addr=lb:1\n"
	for name, c := range map[string]struct {
		count      int
		dump, want string
	}{
		"one":                          {1, session, "a:1"},
		"one port to two servers":      {2, session, ""},
		"ended since the list":         {1, "Session not found.\n", ""},
		"its ID has gone to a new one": {1, strings.Replace(session, "a:1", "b:1", 1), ""},
	} {
		got, err := withSessions(c.count, func(string) string { return c.dump }).ClientOf(t.Context(), "lb:1")
		if got != c.want || err != nil {
			t.Errorf("%s: got %q, want %q: %v", name, got, c.want, err)
		}
	}
}

func TestManySessionsAreLookedUpInSeveralCalls(t *testing.T) {
	const count = sessionsPerCall + 1
	dump := func(id string) string { return id + ": source=a:1\n  backend=p addr=lb:" + id + "\n" }
	all := []Client{withSessions(count, dump)}
	if origins, err := Origins(t.Context(), all); len(origins) != 0 || !errors.Is(err, errManySessions) {
		t.Errorf("got %d origins, want none before all are known: %v", len(origins), err)
	}
	if origins, err := Origins(t.Context(), all); len(origins) != count || err != nil {
		t.Errorf("got %d origins, want %d: %v", len(origins), count, err)
	}
}

func FuzzHAProxy(f *testing.F) {
	f.Add("p,a,2,DOWN,1,0,tcp,,L7STS,503,h:1,p/a\n", "# be_name srv_id srv_addr srv_port\np 1 h 1\n")
	f.Fuzz(func(t *testing.T, rows, other string) {
		pools, _ := parseStats(someColumns+rows, &Settings{})
		addServerStates(pools, other)
		smallTables(other)
		stillListed(other, nil)
		for _, p := range pools {
			p.stuckTo = soleServerOf(other)
		}
		for _, b := range backendsOf(pools) {
			for _, text := range []string{b.Pool, b.Name, b.Address, b.Why} {
				if text != model.Printable(text, 0) {
					t.Errorf("%q is not printable", text)
				}
			}
		}
	})
}

func TestALastResortThatNobodyUsesHasNoActiveServer(t *testing.T) {
	const (
		columns = "# pxname,svname,type,status,weight,check_status,agent_status,last_agt,scur,lastsess,\n"
		writer  = "w,a,2,DOWN (agent),1,L7OK,L7STS,not the writer " + SpareTag + "\nw,b,2,UP,1,L7OK,L7OK,up (the writer " + ServeTag + ")\n"
	)
	for last, want := range map[string]model.BackendState{
		"0,-1": model.BackendStandby, "0,600": model.BackendStandby, "0,2": model.BackendActive, "3,600": model.BackendActive,
	} {
		pools, _ := parseStats(columns+writer+"last,a,2,UP,1,L7OK\nlast,BACKEND,1,UP,1,,,,"+last, &Settings{})
		got := backendsOf(pools)
		if got[2].State != want || got[2].Reserve != (want == model.BackendStandby) || got[2].AsksServe {
			t.Errorf("clients and seconds since the last %s: %+v", last, got[2])
		}
		if !got[0].Spare || got[1].Spare || !got[1].AsksServe || strings.Contains(got[0].Why, SpareTag) {
			t.Errorf("the answers of serve: %+v", got[:2])
		}
	}
}
