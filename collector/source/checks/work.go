package checks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/judge"
)

// Work returns the sources of the nodes' long steps. A procedure needs only these.
func (c *Site) Work() []source.Source { return []source.Source{c.hostWork(), c.warming(), catchingUp} }

// meter turns the readings of a counter into a Work.
type meter struct {
	work   *model.NodeWork
	key    string  // of what is counted
	points []point // of the last minute
	moved  point
}

type point struct {
	at    time.Time
	count int64
}

// leastWork is more than a server that hangs reads and logs within model.StallLimit.
const leastWork = 64 << 10

// add takes a reading. The counter has moved once it has grown by least.
func (m *meter) add(w model.NodeWork, now point, least int64) {
	if len(m.points) == 0 {
		m.moved = now
	}
	old := func(p point) bool { return now.at.Sub(p.at) > time.Minute }
	m.points = append(slices.DeleteFunc(slices.Clone(m.points), old), now)
	if len(m.points) == 1 || now.count-m.moved.count >= least {
		m.moved = now
	}
	if first := m.points[0]; now.count-first.count >= least {
		w.Rate = float64(now.count-first.count) / now.at.Sub(first.at).Seconds()
	}
	w.Still = now.at.Sub(m.moved.at).Round(time.Second)
	m.work = &w
}

func putWork(j source.Job, m meter) { j.Node.Found.Work = cmp.Or(m.work, j.Node.Found.Work) }

// hostMeter follows the processes of a node that does not answer.
type hostMeter struct {
	meter
	dataDir     string
	base, total int64
	active      time.Time // when work was last seen
}

// hostWork is read less often the longer nothing happens.
func (c *Site) hostWork() source.Source {
	const soonest, latest = 4 * time.Second, 20 * time.Second
	return &source.Of[hostMeter]{
		ID: "work", Timeout: hostTimeout, Wait: source.UsualWait,
		Symptom: func(j source.Job) bool { return c.Hosts.Known() && j.Node.Absent() && !j.Node.Up() },
		Due: func(j source.Job, m *hostMeter) bool {
			if m.active.IsZero() || m.work.Moves() {
				m.active = j.At
			}
			return j.Age() >= min(soonest+j.At.Sub(m.active)/20, latest)
		},
		Read: c.readWork,
		Put: func(j source.Job, m hostMeter) {
			if !j.Node.Up() {
				putWork(j, m.meter)
			}
		},
	}
}

func (c *Site) readWork(ctx context.Context, j source.Job, m *hostMeter) error {
	name, facts := c.Hosts.Of(j.Node)
	facts.DataDir, facts.Flavour = m.dataDir, cmp.Or(facts.Flavour, model.FlavourMariaDB)
	way := c.Hosts.Transport.Bundled()
	a, err := host.ReadActivity(ctx, way, name, facts)
	m.dataDir = cmp.Or(a.DataDir, m.dataDir)
	if err != nil || a.Phase == "" {
		m.meter = meter{}
		return err
	}
	// A member fills its gcache even while it hangs.
	onlyCalls := a.Phase == model.Receiving || (a.Phase == model.Working && judge.IsMember(j.Node))
	if key := fmt.Sprint(a.Phase, a.PIDs[0], onlyCalls); key != m.key {
		m.meter, m.total, m.active = meter{key: key}, 0, j.At
	}
	if m.total == 0 {
		m.total = c.totalOf(ctx, j, &a)
	}
	for {
		io, err := host.ReadIO(ctx, way, name, a.PIDs)
		if err != nil {
			m.points, m.work = nil, &model.NodeWork{Phase: a.Phase, LocksDonor: a.LocksDonor, Unread: true}
			return err
		}
		m.count(&a, io, onlyCalls)
		if len(m.points) > 1 {
			return nil
		}
		select { // a second reading, so that a single check sees it move
		case <-time.After(time.Second):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (m *hostMeter) count(a *model.Activity, io model.IO, onlyCalls bool) {
	count := io.Read + io.Written
	switch {
	case a.Phase == model.Receiving && !a.LocksDonor: // mbstream writes only whole chunks of 10 MB
		count = io.Read
	case onlyCalls:
		count = io.Called
	case a.Phase == model.CopyingData: // on overlayfs, each call of cp counts twice
		count = cmp.Or(io.Stored, io.Called)
	}
	if len(m.points) == 0 {
		m.base = count
	}
	w := model.NodeWork{Phase: a.Phase, Done: count, Total: m.total, LocksDonor: a.LocksDonor}
	if a.Phase == model.Working { // the server's counters are as old as its process
		w.Done -= m.base
	}
	m.add(w, point{time.Now(), count}, leastWork)
}

func (c *Site) totalOf(ctx context.Context, j source.Job, a *model.Activity) int64 {
	if a.Phase == model.CopyingData {
		name, _ := c.Hosts.Of(j.Node)
		return host.SizeOf(ctx, c.Hosts.Transport, name, a.DataDir).Value
	}
	donor := lists.Find(j.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().State() == model.StateDonor })
	if a.Phase != model.Receiving || donor == nil {
		return 0
	}
	name, facts := c.Hosts.Of(donor)
	return host.TransferSize(ctx, c.Hosts.Transport, name, facts.DataDir, a.LocksDonor).Value
}

// warming asks once for each connection, and then for as long as the buffer pool is being loaded.
func (c *Site) warming() source.Source {
	const longest = 24 * 60 * 60 // seconds after a start
	return &source.Of[meter]{
		ID: progress.WarmingSource, Timeout: timeout,
		Applies: func(j source.Job) bool { return j.Node.Synced() && j.Node.Status().Uptime.V < longest },
		Key:     func(j source.Job) string { return j.Node.Sample.Server.Connected.String() },
		Due: func(j source.Job, m *meter) bool {
			open := j.Began.IsZero() || j.Failures > 0 || m.work != nil
			return open && j.Age() >= time.Duration(1+j.Failures)*3*time.Second
		},
		Read: func(ctx context.Context, j source.Job, m *meter) error {
			return c.onServer(ctx, j, func(session *db.Session) error { return readWarming(ctx, session, m) })
		},
		Put: putWork,
	}
}

func readWarming(ctx context.Context, session *db.Session, m *meter) error {
	const state, read = "Innodb_buffer_pool_load_status", "Innodb_data_read"
	status := map[string]string{}
	sql := "SHOW GLOBAL STATUS WHERE Variable_name IN " + list([]string{state, read})
	if err := session.Each(ctx, sql, 2, func(r db.Row) { status[r.Text(0, 64)] = r.Text(1, 64) }); err != nil {
		return err
	}
	if !strings.HasPrefix(status[state], "Loading buffer") && !strings.HasPrefix(status[state], "Loaded ") {
		*m = meter{}
		return nil
	}
	bytes := model.ParseNum(status[read]).V
	m.add(model.NodeWork{Phase: model.Warming, Done: bytes}, point{time.Now(), bytes}, 1)
	return nil
}

// catchingUp counts by how much a joiner's queue has shrunk since it was longest.
var catchingUp = &source.Of[meter]{
	ID: "catching-up", Every: 2 * time.Second, Timeout: timeout, Put: putWork,
	Symptom: func(j source.Job) bool { return j.Node.Up() && j.Node.Status().State() == model.StateJoined },
	Read: func(_ context.Context, j source.Job, m *meter) error {
		queue := j.Node.Status().RecvQueue.V
		total := max(queue, cmp.Or(m.work, &model.NodeWork{}).Total)
		m.add(model.NodeWork{Phase: model.CatchingUp, Done: total - queue, Total: total}, point{j.At, total - queue}, 1)
		return nil
	},
}
