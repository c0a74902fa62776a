//go:build linux

package systemd

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// lostSite is how the first site loses all others, which have the majority.
type lostSite struct {
	segments []int
	garbd    bool // on the last host
	serves   bool // they are only cut off, and have not lost power
	backAt   int  // after so many answers, or at the latest when the first site has recovered
	keepsOwn bool // asked for a side, the person names the first site
}

func TestUnderSystemdASiteIsLost(t *testing.T) {
	tier.OnRequest(t, tier.Heavy)
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		r := rand.New(rand.NewPCG(seed, 2))
		s := program.OneOf(r, lostSite{segments: []int{1, 1, 2, 2, 2}}, lostSite{segments: []int{1, 1, 1, 2, 2, 2, 3}},
			lostSite{segments: []int{1, 1, 2, 2, 3}, garbd: true})
		s.serves, s.backAt, s.keepsOwn = r.IntN(3) > 0, r.IntN(7), r.IntN(2) == 0
		t.Logf("%+v", s)
		playSites(t, product, s)
	})
}

// sites is a round, with a person in the first site who follows recover and its advice.
type sites struct {
	*blackout
	lostSite
	own, far []*systemd.Host
	back     bool
	blocked  bool // the person keeps the group's traffic from the far hosts
	answers  []string
	toServe  int // the answers until a client of the first site was served again
	vain     int // of those, the ones before the far hosts came back, which overtakes any plan
}

func playSites(t *testing.T, product *systemd.Product, story lostSite) {
	layout := systemd.Layout{Nodes: len(story.segments), Segments: story.segments}
	lab, err := systemd.StartLayout(t.Context(), product, layout)
	must(t, err)
	t.Cleanup(lab.Close)
	_, err = lab.Hosts[0].Run(t.Context(), `mariadb -e "`+strings.Join(witness.Schema, ";")+`"`)
	must(t, err)
	servers, near := lab.Hosts, slices.Index(story.segments, 2)
	if story.garbd {
		turnIntoArbitrator(t, lab)
		servers = servers[:len(servers)-1]
	}
	s := &sites{blackout: withoutClients(t, lab), lostSite: story, own: lab.Hosts[:near], far: lab.Hosts[near:]}
	s.ledger, s.splits = openLedger(t, lab, servers), true
	if !s.within(time.Minute, s.whole) {
		t.Fatal("the clients are not served")
	}
	s.route("add", true, true)
	if !s.serves {
		must(t, systemd.Cut(t.Context(), s.far...))
	}
	time.Sleep(15 * time.Second)
	for run := 0; run < 2 && (!s.sit() || !s.back); run++ {
		s.comeBack()
	}
	if !s.within(time.Minute, s.whole) {
		t.Fatalf("only %v serve after %q", s.serving(), s.answers)
	}
	lost, unlisted := s.salvage()
	t.Logf("%d rows were lost; the answers were %q", lost, s.answers)
	testkit.AtMost(t, "answers before the lost site returns", float64(s.vain), 4)
	testkit.AtMost(t, "further answers until the first site serves", float64(s.toServe-s.vain), 4)
	if unlisted > 0 {
		t.Errorf("%d lost rows are neither restored nor listed", unlisted)
	}
}

// route adds or deletes what keeps the person, or the first site's hosts, from the far ones. Their clients stay.
func (s *sites) route(verb string, ssh, group bool) {
	for _, far := range s.far {
		rule := "ip rule " + verb + " to " + far.Address
		if ssh {
			_, err := s.lab.Run(s.Context(), "for port in 22 4567; do "+rule+" ipproto tcp dport $port unreachable; done")
			must(s.T, err)
		}
		for i := 0; group && i < len(s.own); i++ {
			s.on(s.own[i], rule+" unreachable")
		}
	}
}

func (s *sites) comeBack() {
	if s.back {
		return
	}
	s.back = true
	if s.toServe == 0 {
		s.vain = len(s.answers)
	}
	s.note("the far hosts are back")
	s.route("del", true, !s.blocked)
	if !s.serves {
		must(s.T, systemd.Boot(s.Context(), s.far...))
	}
}

// sit is one run of recover. It reports whether that has come to its end.
func (s *sites) sit() (ended bool) {
	term := s.open("recover", "--ssh", "admin@db1.shop")
	text := func() string { return strings.ReplaceAll(term.Text(), "\r", "") }
	read, moved := 0, time.Now()
	s.within(2*givesUpAfter, func() bool {
		screen := text()
		move, prompt := newestMove(screen), wording.prompt.FindString(screen[read:])
		isOwn := func(h *systemd.Host) bool { return slices.Contains(s.own, h) }
		if s.toServe == 0 && slices.ContainsFunc(s.serving(), isOwn) {
			s.toServe = len(s.answers)
		}
		if wording.running.MatchString(move) {
			moved = time.Now()
		}
		s.followAdvice(move)
		if prompt != "" {
			read = len(screen)
			_, _ = term.Screen.WriteString(s.answer(move, prompt) + "\n")
		}
		ended = len(term.Done) > 0
		return ended || time.Since(moved) > leavesAfter
	})
	_, _ = term.Screen.WriteString("\x03")
	s.screen.WriteString(text())
	return ended
}

var (
	advisesBlock    = regexp.MustCompile(`block\s+port\s+4567\s+between`)
	advisesGarbStop = regexp.MustCompile(`[Ss]top the arbitrator`)
	advisesOpen     = regexp.MustCompile(`have blocked port 4567`)
)

func (s *sites) followAdvice(move string) {
	switch {
	case !s.back && advisesBlock.MatchString(move):
		s.blocked = len(s.answers) < s.backAt
	case s.back && s.garbd && advisesGarbStop.MatchString(move):
		s.on(s.far[len(s.far)-1], "systemctl stop garb")
		s.garbd = false
		s.note("garbd is stopped")
	case s.back && s.blocked && advisesOpen.MatchString(move):
		s.note("the group port is opened")
		s.blocked = false
		s.route("del", false, true)
	}
}

// answer takes the first that is offered. An empty one looks again.
func (s *sites) answer(move, prompt string) string {
	if len(s.answers) >= s.backAt {
		s.comeBack()
	}
	offer := wording.offer.FindStringSubmatch(prompt)
	hasStoppedIt := !s.garbd && strings.Contains(prompt, "Type the arbitrator")
	if offer == nil || (s.back && wording.dead.MatchString(offer[1]) && !hasStoppedIt) {
		time.Sleep(3 * time.Second)
		return ""
	}
	offered := slices.DeleteFunc(strings.Split(offer[1], " or "), func(answer string) bool { return answer == "ist" })
	wanted := func(name string) bool {
		return s.keepsOwn == slices.ContainsFunc(s.own, func(h *systemd.Host) bool { return h.Name == name })
	}
	answer := offered[max(slices.IndexFunc(offered, wanted), 0)]
	s.answers = append(s.answers, answer)
	s.note("types %q at: %s", answer, strings.Join(strings.Fields(wording.title.FindString(move)), " "))
	return answer
}

// salvage follows the manual. It returns how many confirmed rows the cluster lacked, and how many it still lacks
// although they are not listed as held back.
func (s *sites) salvage() (lost, unlisted int) {
	lost = len(s.audit().unannounced)
	if lost == 0 {
		return 0, 0
	}
	said, err := s.lab.Run(s.Context(), "cd; galeratop salvage -o lost --ssh admin@db1.shop; "+
		"ssh admin@db1.shop sudo mariadb --binary-mode <lost/restore.sql")
	s.screen.WriteString(said)
	must(s.T, err)
	held, _ := s.lab.Run(s.Context(), "cat ~/lost/held-back.txt") // there is none if nothing is held back
	for _, r := range s.audit().unannounced {
		if !regexp.MustCompile(fmt.Sprintf(`\b%d\b`, r.Row)).MatchString(held) {
			unlisted++
		}
	}
	return lost, unlisted
}
