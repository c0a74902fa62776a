package config

import (
	"strings"
	"testing"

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
	limits := d.config.Clusters["shop"].limits()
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
