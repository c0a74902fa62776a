//go:build linux

package systemd

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

var sstTime = flag.Duration("sst", time.Minute, "about how long the SST of a slow round takes")

var (
	halfway   = regexp.MustCompile(`receiving \[####----\][^\r]*, (\w+) left`)
	receiving = regexp.MustCompile(`\rdb\S+ receiving \[[^\r]*left[^\r]*$`)
)

// A node needs an SST over a slow link. Clients write all the time, and lose their writes only if the person agrees.
func TestUnderSystemdASlowSSTStopsNoWritesUnasked(t *testing.T) {
	tier.OnRequest(t, tier.Heavy)
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 122)) //nolint:gosec // it is to be repeated
		method, powerCut := program.OneOf(random, "rsync", "mariabackup"), program.OneOf(random, true, false)
		lab := startSystemd(t, product)
		t.Cleanup(lab.Close)
		b := newBlackout(t, lab)
		b.useMethod(method)
		damage := program.OneOf(random, "", "rm /usr/bin/mariadb-backup /usr/bin/mariabackup",
			"ln -sf /bin/false /usr/bin/mariadb-backup")
		if damage != "" && method == "rsync" {
			b.note("%s", damage)
			for _, h := range lab.Hosts {
				b.on(h, damage+"; sync -f /usr/bin")
			}
		} else if powerCut {
			b.note("%s is configured, and mariabackup is expected", method)
			method = "mariabackup"
		}
		if powerCut {
			must(t, systemd.Cut(t.Context(), lab.Hosts...))
			must(t, systemd.Boot(t.Context(), lab.Hosts[:2]...))
			b.throttle(method)
		} else {
			b.throttle(method)
			b.on(lab.Hosts[2], "systemctl stop mariadb; find /var/lib/mysql -mindepth 1 -delete")
		}
		r := b.recoverSlowly()
		if locks := powerCut && method == "rsync"; r.asked.IsZero() == locks {
			t.Errorf("the SST locks the only writer: %t, and the question came at %v", locks, r.asked)
		}
		for _, h := range b.powered() {
			b.on(h, "! systemctl show-environment | grep MYSQLD_OPTS")
		}
		stop := b.longestStop(r.began, cmp.Or(r.asked, time.Now()))
		if stop > *sstTime/2 || r.halfway.IsZero() {
			t.Errorf("writes stopped for %v, or no progress was shown:\n%s", stop, r.screen)
		}
		b.note("MEASURED: %s, power cut %t: writes stopped for %.1f s; at halfway %v were said to be left, and %.0f s were",
			method, powerCut, stop.Seconds(), r.left, r.received.Sub(r.halfway).Seconds())
	})
}

func (b *blackout) useMethod(method string) {
	b.on(b.lab.Hosts[0], `mariadb -e "CREATE DATABASE big; USE big; CREATE TABLE t (id INT PRIMARY KEY, p BLOB);
		INSERT INTO t SELECT seq, REPEAT('x', 3500) FROM seq_1_to_5000"`)
	for _, h := range b.lab.Hosts {
		b.on(h, `mariadb -e "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM big.t"; systemctl -q disable mariadb
			printf '[mysqld]\nwsrep_sst_method=`+method+`\n' >/etc/mysql/mariadb.conf.d/99-sst.cnf`)
	}
}

// throttle slows only the port of the SST. rsync sends the redo log too.
func (b *blackout) throttle(method string) {
	sent := map[string]string{"rsync": "ib_logfile0"}[method] + " */ ibdata1 undo*"
	size, err := b.lab.Hosts[0].Run(b.Context(), "cd /var/lib/mysql; du -scm --apparent-size "+sent+" | tail -n 1")
	must(b.T, err)
	megabytes, err := strconv.ParseFloat(strings.Fields(size)[0], 64)
	must(b.T, err)
	for _, h := range b.powered() {
		b.on(h, fmt.Sprintf(`for d in $(ip -br link | cut -d' ' -f1 | cut -d@ -f1); do
			tc qdisc add dev $d root handle 1: htb; tc class add dev $d parent 1: classid 1:2 htb rate %.0fkbit
			tc filter add dev $d parent 1: protocol ip u32 match ip dport 4444 0xffff flowid 1:2; done`,
			8000*megabytes/sstTime.Seconds()))
	}
}

type slowRecovery struct {
	began, asked, halfway, received time.Time
	left                            time.Duration // as shown at halfway
	screen                          string
}

// recoverSlowly gives the first answer that each question offers.
func (b *blackout) recoverSlowly() (r slowRecovery) {
	r.began = time.Now()
	term, answered := b.open("recover", systemd.Cluster), 0
	for ; len(term.Done) == 0; time.Sleep(500 * time.Millisecond) {
		r.screen = term.Text()
		if time.Since(r.began) > givesUpAfter+2**sstTime {
			b.Fatalf("DEAD END:\n%s", r.screen)
		}
		if offer := wording.offer.FindStringSubmatch(wording.prompt.FindString(r.screen[answered:])); offer != nil {
			answer, _, _ := strings.Cut(offer[1], " or ")
			if answer == "now" {
				r.asked = time.Now()
			}
			answered = len(r.screen)
			_, _ = term.Screen.WriteString(answer + "\n")
		}
		if shown := halfway.FindStringSubmatch(r.screen); shown != nil && r.halfway.IsZero() {
			r.halfway = time.Now()
			r.left, _ = time.ParseDuration(shown[1])
		}
		if receiving.MatchString(r.screen) {
			r.received = time.Now()
		}
	}
	if err := <-term.Done; err != nil || !b.within(time.Minute, b.whole) {
		b.Fatalf("%v:\n%s", err, term.Text())
	}
	return r
}

// longestStop returns the longest time without a confirmed write, after the first.
func (b *blackout) longestStop(from, to time.Time) (longest time.Duration) {
	ends := []time.Time{to}
	for _, r := range b.clients.Served(from) {
		if r.Ended.Before(to) {
			ends = append(ends, r.Ended)
		}
	}
	slices.SortFunc(ends, time.Time.Compare)
	for i := 1; i < len(ends); i++ {
		longest = max(longest, ends[i].Sub(ends[i-1]))
	}
	return longest
}
