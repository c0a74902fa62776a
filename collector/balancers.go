package collector

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// balancerTimeout leaves time for a login to the balancer's host.
const balancerTimeout = 5 * time.Second

// balancerWatch is what is known of one load balancer. At most one poll of it is in flight.
type balancerWatch struct {
	client  balancer.Client
	reading balancer.Reading
	asked   time.Time // when the poll that brought the reading began
	polling time.Time // when the poll in flight began; zero if there is none
	failure *model.Failure
	retry   retries
	due     time.Time
	strayed time.Time // since when no pool has led to the cluster
}

func (a *assembler) watchBalancers() {
	for _, client := range a.c.options.Balancers {
		a.balancers = append(a.balancers, &balancerWatch{client: client})
	}
}

// closeBalancers is for when no poll is in flight any more.
func (a *assembler) closeBalancers() {
	for _, w := range a.balancers {
		w.client.Close()
	}
}

func (a *assembler) pollBalancers(now time.Time) {
	for _, w := range a.balancers {
		if !w.polling.IsZero() || now.Before(w.due) {
			continue
		}
		w.polling = now
		var reading balancer.Reading
		var err error
		a.background("load balancers", balancerTimeout, func(ctx context.Context) { reading, err = w.client.Read(ctx) },
			func(bug error) { w.record(reading, cmp.Or(bug, err), time.Now()) })
	}
}

func (w *balancerWatch) record(reading balancer.Reading, err error, now time.Time) {
	began := w.polling
	w.polling = time.Time{}
	if err != nil {
		failure := balancerFailure(w.client.Settings(), err, now)
		if w.failure != nil {
			failure.Since = w.failure.Since
		}
		w.failure, w.due = failure, now.Add(w.retry.next(failure.Kind))
		return
	}
	steadyTimes(reading.Backends, w.reading.Backends)
	w.reading, w.asked, w.failure = reading, began, nil
	w.retry.reset()
}

// steadyTimes keeps the times of states that have not changed. Balancers tell an age in seconds, so the time would waver.
func steadyTimes(now, before []model.Backend) {
	const waver = 2 * time.Second
	for i := range min(len(now), len(before)) {
		if now[i].State == before[i].State && now[i].Since.Sub(before[i].Since).Abs() <= waver {
			now[i].Since = before[i].Since
		}
	}
}

func balancerFailure(s *balancer.Settings, err error, now time.Time) *model.Failure {
	kind, reason := db.KindOf(err), err.Error()
	own, isOwn := errors.AsType[*balancer.Error](err)
	switch {
	case isOwn:
		kind = own.Kind
	case errors.Is(err, os.ErrPermission):
		kind, reason = model.FailAccess, "permission denied: add this user to the group that owns the socket"
	case kind == model.FailRefused:
		reason = "nothing listens there: " + s.Kind.Name() + " is stopped, or the address is wrong"
	case kind == model.FailTimeout:
		reason = "no answer within " + balancerTimeout.String()
	case kind == model.FailLost:
		reason = "it closed the connection without an answer"
	}
	reason = model.Printable(reason, 300)
	return &model.Failure{Kind: kind, Text: s.Place() + ": " + reason, Reason: reason, Since: now}
}

// fillBalancers adds the balancers to a snapshot, with those of their pools that lead to its nodes.
func (a *assembler) fillBalancers(s *model.Snapshot) {
	if len(a.balancers) == 0 {
		return
	}
	index := a.indexForBalancers(s)
	for _, w := range a.balancers {
		settings := w.client.Settings()
		b := model.Balancer{
			Name: settings.Name, Kind: settings.Kind, Address: settings.Place(), Link: w.link(s.At), Failure: w.failure,
			Asked: w.asked, ReadOnly: w.reading.ReadOnly, Found: w.reading.Found,
		}
		var why string
		b.Backends, why = index.match(w.reading.Backends, settings)
		switch {
		case why == "" || !b.Up():
			w.strayed = time.Time{}
		case s.Looking || index.resolving:
			b.Link = model.LinkConnecting
		default:
			if w.strayed.IsZero() {
				w.strayed = s.At
			}
			b.Link, b.Failure = model.LinkDown, &model.Failure{Kind: model.FailOther, Text: b.Address + ": " + why, Reason: why, Since: w.strayed}
		}
		s.Balancers = append(s.Balancers, b)
	}
	connecting := slices.ContainsFunc(s.Balancers, func(b model.Balancer) bool { return b.Link == model.LinkConnecting })
	s.Looking = s.Looking || index.resolving || connecting
}

func (w *balancerWatch) link(now time.Time) model.Link {
	switch {
	case w.failure != nil:
		return model.LinkDown
	case w.asked.IsZero():
		return model.LinkConnecting
	case !w.polling.IsZero() && now.Sub(w.polling) > staleWait && now.Sub(w.asked) > staleAge:
		return model.LinkStale
	}
	return model.LinkUp
}

// indexForBalancers indexes the nodes by all that a balancer may call them.
func (a *assembler) indexForBalancers(s *model.Snapshot) *nodeIndex {
	index := &nodeIndex{byAddress: map[string]string{}, byName: map[string]string{}}
	index.spellings = func(address string) []string {
		all := []string{address}
		host, port, err := net.SplitHostPort(address)
		if err != nil || a.inKubernetes() { // the names of pods mean nothing here
			return all
		}
		ips, known := a.resolve(host)
		index.resolving = index.resolving || !known
		for _, ip := range ips {
			all = append(all, net.JoinHostPort(ip, port))
		}
		return all
	}
	for _, n := range s.Nodes {
		index.add(n)
	}
	return index
}
