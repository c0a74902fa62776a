package config

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/model"
)

const shopSection = "[clusters.shop]\nseeds = [\"db1\"]\n"

func TestARefusedLoginHasTheCredentialsReadAgainWithBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, current, runs := newTestEnv(t), "first", 0
		w.Run = func(context.Context, []string) ([]byte, error) { runs++; return []byte(current), nil }
		w.config(shopSection + `password_command = ["vault"]`)
		target := w.resolve(Flags{Args: []string{"shop"}})
		cfg, _ := target.Driver("db1")
		for range 600 {
			time.Sleep(time.Second)
			equal(t, "renewed without a change", pool.Renew(t.Context(), cfg), false)
		}
		if runs > 30 {
			t.Errorf("the command has run %d times in ten minutes", runs)
		}
		current = "second"
		w.config("a mistake")
		time.Sleep(renewDelays.Last)
		equal(t, "renewed", pool.Renew(t.Context(), cfg), true)
		equal(t, "the refused session", cfg.Passwd, current)
		equal(t, "a new session", password(t, target), current)
	})
}

func TestATypedPasswordOutlastsANewReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestEnv(t)
		w.file(".my.cnf", "[client]\npassword\n")
		target := w.resolve(Flags{Args: []string{"db1"}})
		target.SetPassword("typed")
		time.Sleep(time.Minute)
		target.renewCredentials(t.Context())
		equal(t, "password", password(t, target), "typed")
	})
}

func TestAWatcherFollowsTheFileAndKeepsItsSettingsWhileThatIsBroken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestEnv(t)
		w.config(shopSection)
		var told []string
		settings := w.resolve(Flags{Args: []string{"shop"}}).Follow(func(line string) { told = append(told, line) })
		silenced := func(text string) bool {
			w.config(text)
			for range 3 {
				time.Sleep(rereadInterval)
				settings()
				synctest.Wait()
			}
			lagging := model.Finding{Rule: "lagging", Level: model.LevelWarning}
			return !settings().Limits.Allow(&lagging, lagging.Level)
		}
		window := "incident_after = '5m'\n" + shopSection +
			"rules.lagging = { level = 'silenced', reason = 'a backup', until = " +
			time.Now().Add(time.Hour).Format(time.RFC3339) + " }"
		equal(t, "in the window", silenced(window), true)
		equal(t, "with a broken file", silenced(window+"\n["), true)
		equal(t, "without its cluster", silenced(""), true)
		equal(t, "incident_after", settings().After, 5*time.Minute)
		if len(told) != 3 || !strings.Contains(told[1], "config.toml:5") {
			t.Errorf("want one line for each change, the second with its place: %q", told)
		}
		time.Sleep(time.Hour)
		equal(t, "after the window", silenced(""), false)
	})
}

func TestAMistypedHeaderMakesNoSecondCluster(t *testing.T) {
	w := newTestEnv(t)
	const entry = "[clusters.shpo.accept.lagging.db1]\nlevel = 'silenced'\nreason = 'intended'\n"
	for text, fails := range map[string]bool{shopSection + entry: true, entry: false} {
		w.config(text)
		r, err := Check(w.Env, "")
		if err != nil || (r.Clusters[len(r.Clusters)-1].Err != nil) != fails {
			t.Errorf("%q: %v, %+v", text, err, r)
		}
	}
}
