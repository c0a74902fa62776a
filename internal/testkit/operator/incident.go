package operator

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

// Incident is the faults that precede a recovery, and the conditions under which it runs.
type Incident struct {
	Seed   uint64
	Faults []Fault
	Traits Traits
}

// Traits are the conditions of a round.
type Traits struct {
	Respawn bool // systemd restarts killed servers
	Copy    bool // the person backs up data before it is replaced
	// HealAfter is how long into the recovery the network heals; 0: before it starts.
	HealAfter time.Duration
	// QuitAfter is the number of answers after which the person restarts galeratop; 0: never.
	QuitAfter int
	// NodeName is the wsrep_node_name of all nodes; "": each has its own.
	NodeName string
}

// Fault is one thing that goes wrong.
type Fault struct {
	Kind  string // a name in kinds
	Nodes []string
	Gap   time.Duration // between one node and the next
	For   time.Duration // how long it lasts
	Stays bool          // not undone afterwards
	Pause time.Duration // before the next fault
}

// kind is a type of fault.
type kind struct {
	share int // relative frequency
	nodes []int
	play  func(ctx context.Context, a Testbed, f *Fault)
}

// each applies operations to the fault's nodes in turn.
func each(deeds ...Operation) func(context.Context, Testbed, *Fault) {
	return func(ctx context.Context, a Testbed, f *Fault) {
		for i, n := range f.Nodes {
			if i > 0 {
				sleep(ctx, f.Gap)
			}
			for _, d := range deeds {
				a.Do(ctx, d, n)
			}
		}
	}
}

// temporary applies an operation, and undoes it later unless the fault stays.
func temporary(d, back Operation) func(context.Context, Testbed, *Fault) {
	return func(ctx context.Context, a Testbed, f *Fault) {
		each(d)(ctx, a, f)
		sleep(ctx, f.For)
		if !f.Stays {
			each(back)(ctx, a, f)
		}
	}
}

var kinds = map[string]kind{
	"kill": {50, []int{1, 2, 3, 3}, each(Kill)},
	"stop": {30, []int{1, 1, 2, 3}, func(ctx context.Context, a Testbed, f *Fault) {
		var all sync.WaitGroup // the shutdowns overlap
		for _, n := range f.Nodes {
			all.Go(func() { a.Do(ctx, Stop, n) })
			sleep(ctx, f.Gap)
		}
		all.Wait()
	}},
	"hang": {30, []int{1, 1, 2}, temporary(Hang, Resume)},
	"cut":  {30, []int{1, 1, 2, 3}, temporary(Cut, Heal)},
	// Someone bootstraps the minority side by mistake.
	"minority": {40, []int{1}, func(ctx context.Context, a Testbed, f *Fault) {
		a.Do(ctx, Cut, f.Nodes[0])
		sleep(ctx, 8*time.Second) // until it is non-Primary
		a.Do(ctx, Bootstrap, f.Nodes[0])
		sleep(ctx, f.For)
		if !f.Stays {
			a.Do(ctx, Heal, f.Nodes[0])
		}
	}},
	"safe": {30, []int{1}, func(ctx context.Context, a Testbed, f *Fault) {
		each(Stop, MarkSafe)(ctx, a, f)
		if f.Stays {
			a.Do(ctx, NewCluster, f.Nodes[0])
			sleep(ctx, 3*time.Second)
		}
	}},
	"forget": {20, []int{1, 1, 2}, func(ctx context.Context, a Testbed, f *Fault) {
		each(Stop, RemoveGrastate)(ctx, a, f)
		if !f.Stays {
			each(Start)(ctx, a, f)
		}
	}},
	// Configuration management leaves an empty gcomm://, and restarts the server.
	"empty": {30, []int{1}, func(ctx context.Context, a Testbed, f *Fault) {
		each(Stop, EmptyAddress)(ctx, a, f)
		if f.For > 5*time.Second {
			each(RemoveGrastate)(ctx, a, f)
		}
		each(Start)(ctx, a, f)
		sleep(ctx, 5*time.Second)
		if !f.Stays {
			each(RestoreAddress)(ctx, a, f)
		}
	}},
	"half":    {30, []int{1}, each(Stop, InterruptSST)},
	"destroy": {5, []int{1}, each(Destroy)},
}

// RandomIncident derives an incident for three nodes from a seed.
func RandomIncident(seed uint64, nodes []string) Incident {
	d := rand.New(rand.NewPCG(seed, 13))
	names := make([]string, 0, 100)
	for name, k := range kinds {
		for range k.share {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	out := Incident{Seed: seed}
	for range pick(d, 1, 1, 2, 2, 2, 3, 3, 4) {
		name := names[d.IntN(len(names))]
		if name == "destroy" && slices.ContainsFunc(out.Faults, func(f Fault) bool { return f.Kind == name }) {
			continue
		}
		some := slices.Clone(nodes)
		d.Shuffle(len(some), func(i, j int) { some[i], some[j] = some[j], some[i] })
		out.Faults = append(out.Faults, Fault{
			Kind: name, Nodes: some[:pick(d, kinds[name].nodes...)], Stays: d.IntN(2) == 0,
			Gap: pick[time.Duration](d, 0, 40, 300, 900, 2500) * time.Millisecond, For: pick[time.Duration](d, 1, 4, 8, 14) * time.Second,
			Pause: pick[time.Duration](d, 0, 300, 1000, 3000, 7000) * time.Millisecond,
		})
	}
	out.Traits = Traits{
		Respawn: d.IntN(5) < 2, Copy: d.IntN(3) == 0, QuitAfter: pick(d, 0, 0, 0, 1, 2, 4),
		HealAfter: pick[time.Duration](d, 0, 0, 0, 0, 0, 15, 40) * time.Second,
	}
	return out
}

func pick[T any](d *rand.Rand, from ...T) T { return from[d.IntN(len(from))] }

// inject plays the faults in order.
func (i *Incident) inject(ctx context.Context, a Testbed) {
	for n := range i.Faults {
		f := &i.Faults[n]
		kinds[f.Kind].play(ctx, a, f)
		sleep(ctx, f.Pause)
	}
}

// destroyed reports whether a node's host is gone.
func (i *Incident) destroyed(node string) bool {
	return slices.ContainsFunc(i.Faults, func(f Fault) bool { return f.Kind == "destroy" && slices.Contains(f.Nodes, node) })
}

// String describes the incident in one line.
func (i *Incident) String() string {
	out := make([]string, len(i.Faults))
	for n, f := range i.Faults {
		out[n] = fmt.Sprintf("%s %s gap %v for %v stays %v, then %v", f.Kind, strings.Join(f.Nodes, "+"), f.Gap, f.For, f.Stays, f.Pause)
	}
	return fmt.Sprintf("seed %d: %s; %+v", i.Seed, strings.Join(out, "; "), i.Traits)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
