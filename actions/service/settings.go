package service

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// SettingsWait is how long a result waits for the settings of a server that has just started.
const SettingsWait = 15 * time.Second

func (c *hostCase) forecastSettings() *actions.SettingsForecast {
	return actions.ForecastSettings([]*model.Node{c.node}, []*inventory.Reading{c.reading()})
}

func (c *hostCase) describeSettings(p *actions.Plan) {
	if !c.node.Up() {
		return // what it runs with cannot be asked, and a hung server has to be restarted anyway
	}
	f := c.forecastSettings()
	p.AddRisk(f.Risks()...)
	p.AddEffect(f.Effects()...)
}

// notingSettings returns a restart that first notes which settings it will change.
func notingSettings(restart func(context.Context, *hostWork) error) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		w.subject.settings = w.forecastSettings().Changes
		return restart(ctx, w)
	}
}

// rejoinedWithSettings is rejoined, and then confirms the values that the restart has changed.
func rejoinedWithSettings(c *hostCase) (actions.Stage, string) {
	stage, text := rejoined(c)
	if stage != actions.Done {
		return stage, text
	}
	if c.subject.settings.Awaited(c.Snapshot) != "" && c.At.Sub(c.node.Since) < SettingsWait {
		return actions.Verifying, humanize.Join(text, "Its settings are being read.")
	}
	confirmed, unexpected := c.subject.settings.Result(c.Snapshot)
	return stage, humanize.Join(append([]string{text, confirmed}, unexpected...)...)
}
