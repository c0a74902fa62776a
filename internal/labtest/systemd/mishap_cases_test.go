//go:build linux

package systemd

import (
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func mishapCase(t *testing.T, s mishapStory) *mishap {
	t.Helper()
	return stageMishap(t, systemd.Build(t), s)
}

// playMeddled plays a story in which the other actor must come, and fail to start the node that is given up.
func (m *mishap) playMeddled() {
	switch p := m.play(); {
	case !p.meddled:
		m.Errorf("NOT STAGED: no question came while %s was down", m.affected[0])
	case !p.stayedOff:
		m.Errorf("%s has started %s", m.meddler, m.affected[0])
	}
}

// playKept plays a story in which the cluster must end with the rows of the node that the person names.
func (m *mishap) playKept() {
	wanted := m.rowsOn(m.kept)
	m.play()
	for _, h := range m.hosts {
		if lacks := wanted.without(m.rowsOn(h)); len(lacks) > 0 {
			m.Errorf("%s lacks %d rows of %s, whose data was to be kept", h, len(lacks), m.kept)
		}
	}
}

func (m *mishap) expectSalvaged(first, last int) {
	text, _ := m.lab.Run(m.Context(), "find ~/lost -type f -exec cat {} +")
	salvaged := rowsInText(text)
	for id := first; id <= last; id++ {
		if !salvaged[strconv.Itoa(id)] {
			m.Fatalf("salvage lacks row %d of %d to %d", id, first, last)
		}
	}
}

func TestUnderSystemdPuppetDoesNotBringALoserBackByIST(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2, meddler: puppet, allOfSudo: true})
	m.playMeddled()
	m.expectSalvaged(m.lastRow-49, m.lastRow-30)
}

func TestUnderSystemdPuppetDoesNotOverwriteALoserBySST(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2, meddler: puppet, allOfSudo: true, wrapped: true})
	m.playMeddled()
	m.expectSalvaged(m.lastRow-49, m.lastRow-30)
}

func TestUnderSystemdALoserStaysDownOverAReboot(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: madePrimary, odd: 2, meddler: reboot, wrapped: true}).playMeddled()
}

func TestUnderSystemdCheckShowsAHoldAndHowToLiftIt(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2})
	p := m.newPerson()
	p.sit(func(prompt string) bool { return prompt != "" && p.stopped() })
	starts := func() bool {
		_, _ = m.oddOne.Run(t.Context(), "systemctl start mariadb") // a condition that is not met is no error
		return m.oddOne.Unit(t.Context()) == "active"
	}
	m.on(m.oddOne, "cp "+goodFile+" "+optionFile)
	if starts() {
		t.Fatal("the node that was given up can be started")
	}
	said, _ := m.galeratop("check --details " + systemd.Cluster)
	command := wording.liftsHold.FindString(strings.Join(strings.Fields(said), " "))
	if command == "" {
		t.Fatalf("check does not say how to lift the hold:\n%s", said)
	}
	m.on(m.oddOne, command)
	if !starts() {
		t.Fatalf("the node does not start after %s", command)
	}
	if said, _ := m.galeratop("check --details " + systemd.Cluster); wording.liftsHold.MatchString(said) {
		t.Errorf("check still shows the hold:\n%s", said)
	}
}

func TestUnderSystemdANodeIsHeldWhileThePersonChooses(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: restoredBackup, keepsOdd: true, othersRun: true})
	m.newPerson().sit(func(prompt string) bool { return strings.Contains(prompt, " or db") })
	_, _ = m.oddOne.Run(t.Context(), "systemctl start mariadb") // a condition that is not met is no error
	if m.oddOne.Unit(t.Context()) == "active" {
		t.Fatal("a start has overwritten the restored backup while the question was open")
	}
	m.playKept()
}

func TestUnderSystemdARestoreIsNotUndone(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: restoredBackup, keepsOdd: true, dropped: true}).playKept()
}

func TestUnderSystemdAColdCopyCanBeKeptAgainstTheRunningCluster(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: restoredFiles, keepsOdd: true, othersRun: true}).playKept()
}

func TestUnderSystemdWritesAfterARestoredBackupAreSalvaged(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	m := mishapCase(t, mishapStory{
		fate: restoredBackup, keepsOdd: true, dropped: true, bootstrapped: true, allOfSudo: true,
	})
	m.playKept()
	m.expectSalvaged(m.lastRow-19, m.lastRow)
}

func TestUnderSystemdADamagedNodeIsNoDonor(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: damagedDonor, odd: 2}).playKept()
}

func TestUnderSystemdASoundNodeThatWasVotedOutCanBeKept(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: outvoted, keepsOdd: true}).playKept()
}

func TestUnderSystemdPuppetDoesNotOverwriteTheNodeThatIsKept(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: outvoted, keepsOdd: true, meddler: puppet}).playKept()
}

func TestUnderSystemdANodeThatIsOnlyBehindLosesNothing(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	mishapCase(t, mishapStory{fate: leftBehind, odd: 1}).playKept()
}

func TestUnderSystemdALoneNodeIsNotCalledComplete(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2})
	ask := func(logs string) {
		const needsAnAnswer = 5
		cmd := m.lab.Command(t.Context(), "sh", "-c",
			"rm -rf ~/.local/state; "+unprepared+"recover --dry-run --ssh admin@db3.shop")
		if said, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != needsAnAnswer {
			t.Errorf("with %s logs, recover ends with %d:\n%s", logs, cmd.ProcessState.ExitCode(), said)
		}
	}
	ask("whole")
	m.rotateLogs()
	ask("rotated")
}
