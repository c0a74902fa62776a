//go:build linux

package systemd

import (
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
)

// byHand are the manual steps after a full crash, as a script. It checks nothing.
const byHand = `on() { host=$1; shift; ssh admin@$host.shop sudo "$@"; }
for h in db1 db2 db3; do on $h galera_recovery 2>/dev/null | sed "s/.*://; s/\$/ $h/" >/tmp/position.$h & done; wait
first=$(sort -n /tmp/position.* | tail -n 1 | cut -d ' ' -f 2)
on $first sed -i /^safe_to_bootstrap/s/0/1/ /var/lib/mysql/grastate.dat
on $first galera_new_cluster
for h in db1 db2 db3; do [ $h = $first ] || on $h systemctl start mariadb; done`

// BenchmarkAFullCrash compares recover with that script, from hosts that have booted to three Synced nodes.
func BenchmarkAFullCrash(b *testing.B) {
	lab, err := systemd.Start(b.Context(), systemd.Build(b))
	if err != nil {
		b.Fatal(err)
	}
	defer lab.Close()
	var script, recovery time.Duration
	commands := 0
	for b.Loop() {
		script += afterPowerCut(b, lab, func() { _, err = lab.Run(b.Context(), byHand) })
		recovery += afterPowerCut(b, lab, func() { confirmAll(b, lab) })
		if err != nil {
			b.Fatal(err)
		}
		commands += sudoCommands(b, lab)
	}
	b.ReportMetric(float64(commands)/float64(b.N), "sudo/recover")
	b.ReportMetric(script.Seconds()/float64(b.N), "s/script")
	b.ReportMetric(recovery.Seconds()/float64(b.N), "s/recover")
	b.ReportMetric(recovery.Seconds()/script.Seconds(), "ratio")
}

// sudoCommands counts the commands that sudo has run on all hosts since they booted.
func sudoCommands(b *testing.B, lab *systemd.Lab) (count int) {
	for _, h := range lab.Hosts {
		journal, err := h.Run(b.Context(), "journalctl -b -t sudo")
		if err != nil {
			b.Fatal(err)
		}
		count += strings.Count(journal, "COMMAND=")
	}
	return count
}

// afterPowerCut returns how long a function takes to have all nodes Synced.
func afterPowerCut(b *testing.B, lab *systemd.Lab, bringBack func()) time.Duration {
	ctx := b.Context()
	for _, h := range lab.Hosts {
		const logSudo = "sed -i 's/, !log_allowed//' /etc/sudoers.d/galeratop"
		_, _ = h.Run(ctx, "systemctl -q disable mariadb; "+logSudo+"; sync")
	}
	if err := systemd.Cut(ctx, lab.Hosts...); err != nil {
		b.Fatal(err)
	}
	if err := systemd.Boot(ctx, lab.Hosts...); err != nil {
		b.Fatal(err)
	}
	_, _ = lab.Run(ctx, "pkill -x ssh; rm -f ~/.ssh/[0-9a-f][0-9a-f]*") // their hosts are gone
	began, ended := time.Now(), make(chan struct{})
	go func() { defer close(ended); bringBack() }()
	const synced = `mariadb -Ne "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -q Synced`
	for _, h := range lab.Hosts {
		wait := "until [ -S /run/mysqld/mysqld.sock ] && " + synced + "; do sleep 0.1; done"
		if _, err := h.Run(ctx, "timeout 120 sh <<'END'\n"+wait+"\nEND"); err != nil {
			b.Fatal(err)
		}
	}
	took := time.Since(began)
	<-ended
	return took
}

// confirmAll runs recover, and answers each confirmation at once.
func confirmAll(b *testing.B, lab *systemd.Lab) {
	cmd := lab.Command(b.Context(), "galeratop", "recover", systemd.Cluster)
	screen, err := pty.Start(cmd)
	if err != nil {
		b.Error(err)
		return
	}
	defer func() { _ = screen.Close() }()
	var unanswered string
	questions := 0
	for buffer := make([]byte, 4096); ; {
		n, err := screen.Read(buffer)
		if err != nil {
			break
		}
		unanswered += string(buffer[:n])
		if offer := wording.offer.FindStringSubmatch(wording.prompt.FindString(unanswered)); offer != nil {
			_, _ = screen.WriteString(strings.Fields(offer[1])[0] + "\n")
			unanswered, questions = "", questions+1
		}
	}
	if err := cmd.Wait(); err != nil || questions != 2 {
		b.Errorf("%d questions, %v:\n%s", questions, err, unanswered)
	}
}
