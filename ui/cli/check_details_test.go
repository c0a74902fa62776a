package cli

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

func TestDetailsFollowAnUnchangedVerdict(t *testing.T) {
	t.Parallel()
	path := program.File(t, "config.toml", "[clusters.dead]\nseeds = ['127.0.0.1:1']\n")
	for _, args := range []string{"dead", "--all dead", "--format nagios dead"} {
		synctest.Test(t, func(t *testing.T) {
			check := append([]string{"check", "--no-defaults", "--config", path}, strings.Fields(args)...)
			plain := runWithDialer(t, refuse, check...)
			long := runWithDialer(t, refuse, slices.Concat(check, []string{"--details"})...)
			details, same := strings.CutPrefix(long.Out, plain.Out)
			explained := strings.Contains(details, "[nobody-answers]") && strings.Contains(details, "do 1:")
			if !same || long.Code != plain.Code || !explained {
				t.Errorf("%s: %+v, then %+v", args, plain, long)
			}
		})
	}
}

func TestDetailsBreakNoFormat(t *testing.T) {
	findings := []model.Finding{{Rule: "silent", Title: "a|b\x1b[2J", Evidence: []model.Evidence{{Variable: "c", Value: "d|e"}}}}
	var nagios, json strings.Builder
	s := &model.Snapshot{Findings: findings}
	if err := writeDetails(&nagios, "nagios", "", "", s); err != nil || strings.ContainsAny(nagios.String(), "|\x1b") {
		t.Errorf("%v, %q", err, &nagios)
	}
	if err := writeDetails(&json, "json", "", "", s); err != nil || json.Len() > 0 {
		t.Errorf("%v, %q", err, &json)
	}
}

func TestOnlyASourceThatHangsEndsTheOK(t *testing.T) {
	mute := func(context.Context, string, string) (net.Conn, error) {
		ours, _ := net.Pipe()
		return ours, nil
	}
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 2})
		s := &model.Snapshot{Findings: []model.Finding{
			{Rule: "source-unreached", About: sim.Addresses()[0], Level: model.LevelNotice, Kind: model.KindStanding},
		}}
		flags := config.Flags{ConfigFile: program.File(t, "config.toml", ""), NoDefaults: true, Args: sim.Addresses()}
		for name, dial := range map[string]dialFunc{"hangs": mute, "denies": sim.Dial, "refuses": refuse} {
			target, err := New(Setup{Dial: dial}).res.target(t.Context(), flags)
			if err != nil {
				t.Fatal(err)
			}
			if got := withHungSource(t.Context(), s, target).Headline; (got.Level == model.LevelWarning) != (name == "hangs") {
				t.Errorf("it %s: %+v", name, got)
			}
		}
	})
}
