package fleet

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// A cluster that is not open is sampled at the calm pace. A first sign of trouble is confirmed at the alert one.
const (
	calmPace   = 5 * time.Second
	alertPace  = time.Second
	retryAfter = time.Minute
)

// Source is a cluster that is being collected.
type Source struct {
	console.Feed
	Refresh time.Duration // of its console
	Judge   func(s *model.Snapshot, private bool) Row
	Console func(context.Context, *Visit) error // shows it until the user quits or switches
	Stop    func()                              // closes the feed
}

// Visit is what a console gets from the fleet.
type Visit struct {
	Feed     console.Feed
	SwitchTo func(cluster string) // "" for the list
	Privacy  *atomic.Bool         // the mode of all clusters: a shared screen stays shared
}

// Cluster is a member of the fleet.
type Cluster struct {
	Name string
	// Connect starts to collect. With prompt it has the terminal, and may ask for a password.
	Connect func(ctx context.Context, prompt bool) (*Source, error)

	privacy *atomic.Bool // set by Run

	mutex      sync.Mutex
	row        Row
	at         time.Time // of the row's snapshot
	connecting bool
	source     *Source
	latest     *model.Snapshot
	pace       time.Duration
	open       chan *model.Snapshot // to its console, or nil
	following  safe.Workers
}

var errConnecting = errors.New("connecting")

// Watch keeps the row current until the context ends.
func (c *Cluster) Watch(ctx context.Context) {
	for ctx.Err() == nil {
		_, _ = c.connect(ctx, false) // the row has the error
		select {
		case <-ctx.Done():
		case <-time.After(retryAfter):
		}
	}
	c.following.Wait()
}

func (c *Cluster) connect(ctx context.Context, prompt bool) (*Source, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	switch {
	case c.source != nil:
		return c.source, nil
	case c.connecting:
		return nil, errConnecting
	}
	c.connecting = true
	c.mutex.Unlock()
	source, err := c.Connect(ctx, prompt)
	c.mutex.Lock()
	c.connecting = false
	if err != nil {
		c.row = Failed(c.Name, err)
		return nil, err
	}
	c.source = source
	c.following.Go(func() { c.follow(source) })
	return source, nil
}

// follow ends with the context of Connect, which closes the feed.
func (c *Cluster) follow(source *Source) {
	defer source.Stop()
	var first collector.Settling
	settled, began := false, time.Now()
	for s := range source.Snapshots() {
		settled = settled || first.Done(s) || time.Since(began) > collector.SettleLimit
		row, pace := source.Judge(s, c.privacy.Load()), max(calmPace, source.Refresh)
		if !settled && row.Status == OK {
			row.Status, row.Text = Unknown, "checking"
		}
		if !settled || s.Split != nil || (s.Pending && s.Suspected >= model.LevelWarning) {
			pace = alertPace
		}
		c.take(s, row, pace)
	}
}

func (c *Cluster) take(s *model.Snapshot, row Row, pace time.Duration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.latest, c.row, c.at = s, row, time.Now()
	if c.open != nil {
		select {
		case <-c.open:
		default:
		}
		c.open <- s
	} else if pace != c.pace {
		c.pace = pace
		c.source.SetInterval(pace)
	}
}

// Row returns what is known now.
func (c *Cluster) Row() Row {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	switch age := time.Since(c.at); {
	case c.row.Name == "":
		return Failed(c.Name, errConnecting)
	case c.latest != nil && age > 3*max(calmPace, c.pace):
		return Failed(c.Name, fmt.Errorf("no data for %s", humanize.Span(age)))
	}
	row := c.row
	if c.privacy.Load() && row.Snapshot != nil && !row.Snapshot.Private {
		row.Text = "hidden until the next sample"
	}
	return row
}

// openFeed is a source as its console sees it.
type openFeed struct {
	*Source
	snapshots chan *model.Snapshot
}

func (f openFeed) Snapshots() <-chan *model.Snapshot { return f.snapshots }

// lend gives the feed to a console, beginning with the last snapshot.
func (c *Cluster) lend() (feed console.Feed, giveBack func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.open = make(chan *model.Snapshot, 1)
	if c.latest != nil {
		c.open <- c.latest
	}
	c.source.SetInterval(c.source.Refresh)
	return openFeed{c.source, c.open}, func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.open, c.pace = nil, alertPace
		c.source.Demand(0)
		c.source.SetInterval(c.pace)
	}
}
