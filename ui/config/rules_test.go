package config

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

const rulesHead = "[clusters.shop]\nseeds = [\"db1\"]\n[clusters.shop.rules]\n"

func TestRulesAndChecksAreLoweredWithAReason(t *testing.T) {
	d, err := parseDocument("config.toml", []byte(rulesHead+`durability = { level = "Silenced", reason = "three\nsites\u001b" }
[clusters.shop.rules.no-primary-key]
level = "notice"
reason = "old tables"`))
	if err != nil {
		t.Fatal(err)
	}
	limits := d.config.Clusters["shop"].limits(time.Now())
	equal(t, "check", limits["no-primary-key"], model.Limit{Level: model.LevelNotice, Reason: "old tables"})
	l := limits["durability"]
	if l.Level != model.LevelOK || !strings.HasPrefix(l.Reason, "three sites") || strings.Contains(l.Reason, "\x1b") {
		t.Errorf("%+v", l)
	}
}

func TestABadRuleIsRefusedWithItsLine(t *testing.T) {
	for entry, want := range map[string]string{
		`split-brain = { level = "warning", reason = "x" }`:                              "split brain",
		`apart = { level = "silenced", reason = "x" }`:                                   "different data",
		`nobody-serves = { level = "notice", reason = "x" }`:                             "out of service",
		`empty_gcomm = { level = "notice", reason = "x" }`:                               "empty-gcomm",
		`durability = { level = "critical", reason = "x" }`:                              "level",
		`durability = { reason = "x" }`:                                                  "level",
		`durability = { level = "notice", reason = " " }`:                                "reason",
		`durability = { level = "notice", reasn = "x" }`:                                 "reason",
		`durability = { level = "notice", reason = "` + strings.Repeat("x", 201) + `" }`: "200",
		`durability = "silenced"`:                                                        "table",
	} {
		_, err := parseDocument("config.toml", []byte(rulesHead+entry))
		if err == nil || !strings.HasPrefix(err.Error(), "config.toml:4: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", entry, err)
		}
	}
}

func TestThePrintedLinesAcceptOnlyTheirSubject(t *testing.T) {
	about := func(subject, node string) model.Finding {
		return model.Finding{Rule: "running-out", Level: model.LevelWarning, Blame: model.Blame{Subject: subject, Node: node}}
	}
	accepted := []model.Finding{about("shop.country", ""), about(`/srv/a "b"`, "db1"), about("", "db2")}
	lines := []string{rulesHead, "[clusters.shop.headroom]", "disk = 80"}
	for _, f := range accepted {
		lines = append(lines, model.AcceptLines("shop", &f)...)
	}
	d, err := parseDocument("config.toml", []byte(strings.Join(lines, "\n")))
	if err != nil {
		t.Fatal(err)
	}
	accepted = append(accepted, model.Finding{Rule: "ids-run-out", About: "shop.country", Level: model.LevelCritical})
	all := slices.Concat(accepted, []model.Finding{about("shop.orders", ""), about("/var/lib/mysql", "db1")})
	limits := d.config.Clusters["shop"].limits(time.Now())
	limits.ApplyAll(all)
	for i, f := range all {
		equal(t, fmt.Sprint(f.Blame), f.Silenced(), i < len(accepted))
	}
	equal(t, "share", (*limits["running-out"].Shares)[model.Room], 0.8)
}

func TestABadSubjectOrShareIsRefusedWithItsLine(t *testing.T) {
	for entry, want := range map[string]string{
		`accept.split-brain.db1 = { level = "notice", reason = "x" }`:          "split brain",
		`accept.runing-out.db1 = { level = "notice", reason = "x" }`:           "running-out",
		`accept.running-out."" = { level = "notice", reason = "x" }`:           "empty",
		`accept.running-out.db1 = { level = "notice" }`:                        "reason",
		`accept.running-out.shop.country = { level = "notice", reason = "x" }`: "quotes",
		`headroom.disks = 80`: "mean disk", `headroom.disk = 0.8`: "number", `headroom.ids = 50`: "70",
	} {
		_, err := parseDocument("config.toml", []byte("[clusters.shop]\nseeds = ['db1']\n"+entry))
		if err == nil || !strings.HasPrefix(err.Error(), "config.toml:3: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", entry, err)
		}
	}
}
