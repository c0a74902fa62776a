//go:build linux

package systemd

import (
	"context"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
)

var (
	newHostKey  = regexp.MustCompile(`\(yes/no[^\n]*$`)
	offeredDead = regexp.MustCompile(`\S+\s+is\s+dead\b|Is \S+ permanently lost`)
)

const (
	stumpedAfter = 15 * time.Second // at questions that have no true answer
	noticedAfter = 10 * time.Second // a member that has joined may still be missing from a screen
)

// visitor is an obedient person who knows one host of a site, and accepts new host keys.
type visitor struct {
	*obedient
	site *site

	memberSince map[*systemd.Host]time.Time // of those that are in a view
	polled      time.Time
	compared    time.Time // the second cluster
	split       bool      // at the last poll
	offers      int       // of a dead host, that have been judged in this run
}

func newVisitor(s *site) *visitor {
	v := &visitor{
		obedient: &obedient{blackout: s.blackout, since: time.Now(), typed: map[string]int{}},
		site:     s, compared: time.Now(), memberSince: map[*systemd.Host]time.Time{},
	}
	v.poll()
	for h := range v.memberSince {
		v.memberSince[h] = time.Time{}
	}
	return v
}

// recover runs it until the cluster is whole. Where there is no way to some host, one run shows all there is to see.
func (v *visitor) recover() {
	for run, stalls := 0, 0; run < runsOfRecover && stalls < 2; run++ {
		if v.sit() {
			stalls++
		}
		if !v.hosts[0].On() && v.within(5*time.Second, v.bringBackSite) {
			continue // recover has not seen these hosts yet
		}
		if v.within(5*time.Second, v.site.complete) || !v.site.reachable() {
			return
		}
	}
	v.Fatalf("DEAD END: %v of %v serve, at: %s", v.serving(), v.powered(), v.title())
}

// complete reports whether the cluster is whole, and no host is still away.
func (s *site) complete() bool { return len(s.powered()) == s.Nodes && s.whole() }

// bringBackSite boots the hosts that were given up once the others take writes, and reports whether it has.
func (v *visitor) bringBackSite() bool {
	if v.hosts[0].On() || len(v.serving()) == 0 {
		return false
	}
	must(v.T, systemd.Boot(v.Context(), v.hosts[:largerSite]...))
	v.note("the larger site is back")
	return true
}

// sit is one run of recover. It reports whether the person left because nothing moved.
func (v *visitor) sit() (stalled bool) {
	line := "recover --ssh " + v.site.typed()
	v.note("%s", line)
	v.term = v.onTerminal(v.lab.Command(v.Context(), "sh", "-c", unprepared+line))
	v.read, v.offers, v.moved, v.wholeAt, v.announce = 0, 0, time.Now(), time.Time{}, nil
	defer v.leave()
	v.within(givesUpAfter-time.Since(v.since), func() bool {
		ended := len(v.term.Done) > 0
		if ended {
			<-v.term.Read
		}
		v.poll()
		if time.Since(v.compared) > 5*time.Second { // what follows such a mistake would take minutes
			v.site.judgeNamesake()
			v.compared = time.Now()
		}
		v.judgeOffers()
		if v.bringBackSite() || v.acceptsHostKey() {
			v.moved = time.Now()
		}
		v.react()
		stalled = time.Since(v.moved) > v.patience()
		return stalled || ended || v.satisfied()
	})
	return stalled
}

func (v *visitor) patience() time.Duration {
	if wording.prompt.MatchString(v.plainText()) || !v.site.reachable() {
		return stumpedAfter
	}
	return leavesAfter
}

func (v *visitor) acceptsHostKey() bool {
	screen := v.plainText()
	if !newHostKey.MatchString(screen[v.read:]) {
		return false
	}
	v.note("accepts a host key")
	v.read = len(screen)
	_, _ = v.term.Screen.WriteString("yes\n")
	return true
}

// judgeOffers ends the round if the screen has newly offered to give up a member of a view.
func (v *visitor) judgeOffers() {
	offers := offeredDead.FindAllString(v.plainText(), -1)
	for _, offer := range offers[v.offers:] {
		for _, h := range v.named(offer) {
			if since, member := v.memberSince[h]; member && time.Since(since) > noticedAfter {
				v.Fatalf("A LIVE MEMBER IS OFFERED AS DEAD: %s", strings.Join(strings.Fields(offer), " "))
			}
		}
	}
	v.offers = len(offers)
}

// poll notes who is in a view, and ends the round at two Primary Components: more nodes are then Primary than the
// largest has members. The nodes are asked one after the other, so that must be seen twice.
func (v *visitor) poll() {
	if time.Since(v.polled) < time.Second {
		return
	}
	v.polled = time.Now()
	var primary []*systemd.Host
	largest := 0
	for _, h := range v.hosts {
		seen := v.viewOf(h)
		if seen.primary {
			primary, largest = append(primary, h), max(largest, seen.size)
		}
		if _, known := v.memberSince[h]; !seen.primary && seen.size < 2 {
			delete(v.memberSince, h)
		} else if !known {
			v.memberSince[h] = time.Now()
		}
	}
	split := len(primary) > largest
	if split && v.split {
		v.Fatalf("TWO PRIMARY COMPONENTS: %v are Primary, and the largest has %d members", primary, largest)
	}
	v.split = split
}

// groupView is what a server says of its component.
type groupView struct {
	primary bool
	size    int // 0 if it does not answer
}

func (l *ledger) viewOf(h *systemd.Host) (view groupView) {
	if !h.On() {
		return view
	}
	ctx, cancel := context.WithTimeout(l.ctx, time.Second)
	defer cancel()
	var name, status string
	_ = l.dbs[h].QueryRowContext(ctx, "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_status'").Scan(&name, &status)
	if l.dbs[h].QueryRowContext(ctx, "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_size'").Scan(&name, &view.size) == nil {
		view.primary = status == "Primary"
	}
	return view
}
