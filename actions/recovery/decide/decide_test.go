package decide

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// data is the truth about a member. Each branch has writes that no other has.
type data struct {
	branch int
	state  State
	trait  trait
}

type trait int

const (
	plain trait = iota
	ahead
	empty
	held
	restored
	chosenAgainst
	traits
)

// trace is the only evidence of the branches that is left.
type trace int

const (
	histories trace = iota
	lastViews
	record
	traces
)

func everyCluster(try func([3]data, trace)) {
	var all []data
	for branch := range 3 {
		all = append(all, data{branch, Primary, plain}, data{branch, NonPrimary, plain})
		for t := range traits {
			all = append(all, data{branch, Stopped, t})
		}
	}
	for i := range len(all) * len(all) * len(all) {
		for left := range traces {
			try([3]data{all[i%len(all)], all[i/len(all)%len(all)], all[i/len(all)/len(all)]}, left)
		}
	}
}

func factsOf(cluster [3]data, left trace) *Facts {
	f, ids, primaries := &Facts{}, map[int][]string{}, make([]Members, 3)
	for i, d := range cluster {
		m := memberOf(strconv.Itoa(i), d)
		f.Members, ids[d.branch] = append(f.Members, m), append(ids[d.branch], m.ID)
		if d.state == Primary {
			primaries[d.branch] = append(primaries[d.branch], m)
		}
	}
	f.Primaries = within(primaries, f.Members)
	for i, m := range f.Members {
		branch := cluster[i].branch
		if len(f.Primaries) == 1 && primaries[branch] == nil && !m.Empty {
			m.OwnWrites, m.Apart = "it is ahead", "it is ahead"
		}
		switch {
		case m.Empty:
		case left == histories:
			m.History = strconv.Itoa(branch)
		case left == lastViews:
			m.LastView = ids[branch]
		}
	}
	if left == record {
		sides := []model.PartedSide{{Nodes: ids[0]}, {Nodes: ids[1]}, {Nodes: ids[2]}}
		f.Partings = []Parting{{Parting: &model.Parting{Known: model.PartingLogged, Sides: sides}}}
	}
	return f
}

func memberOf(id string, d data) *Member {
	m := &Member{
		ID: id, Name: id, State: d.state, Last: history.Position{Seqno: 20},
		Empty: d.trait == empty, Held: d.trait == held, ChosenAgainst: d.trait == chosenAgainst,
	}
	m.Unusable = m.Empty || m.ChosenAgainst
	m.Usable = d.state == Stopped && !m.Unusable
	if d.trait == ahead {
		m.Last.Seqno = 30
	}
	if d.trait == restored {
		m.Restored, m.Last.Seqno, m.Backup = "it has a backup", 10, history.Position{Seqno: 10}
	}
	return m
}

// answer returns the facts after a person has named a member, and the servers that are given up have been stopped.
func answer(cluster [3]data, c *Conflict, name string) [3]data {
	_, losers := c.Keep(name)
	for i := range cluster {
		switch d := &cluster[i]; {
		case d.trait == empty:
		case slices.Contains(losers, strconv.Itoa(i)):
			d.state, d.trait = Stopped, chosenAgainst
		case d.trait == held, d.trait == chosenAgainst:
			d.trait = plain
		}
	}
	return cluster
}

func TestNoDecisionMixesDataOrDiscardsItUnasked(t *testing.T) {
	everyCluster(func(cluster [3]data, left trace) {
		fates, open := Decide(factsOf(cluster, left))
		kept := map[string]bool{}
		for i, d := range cluster {
			wanted := open == nil && d.trait != chosenAgainst
			if d.trait == empty {
				continue
			}
			if fates[i].Kept != wanted {
				t.Fatalf("%v, trace %d: member %d has the fate %+v", cluster, left, i, fates[i])
			}
			if fates[i].Kept {
				kept[fmt.Sprint(d.branch, d.trait == restored)] = true
			}
		}
		if len(kept) > 1 {
			t.Fatalf("%v, trace %d: different data is kept: %+v", cluster, left, fates)
		}
	})
}

func TestAnswersEndEveryConflictAndKeepTheNamedMember(t *testing.T) {
	everyCluster(func(cluster [3]data, left trace) {
		_, first := Decide(factsOf(cluster, left))
		if first == nil {
			return
		}
		for _, named := range slices.Concat(first.Sides...) {
			now, open := cluster, first
			var fates []Fate
			for asked := 0; open != nil && asked < len(cluster); asked++ {
				now = answer(now, open, named.Name)
				facts := factsOf(now, left)
				for _, p := range facts.Partings {
					for i := range p.Sides {
						p.Sides[i].GivenUp = i != p.Side(named.ID)
					}
				}
				fates, open = Decide(facts)
			}
			if i, _ := strconv.Atoi(named.ID); open != nil || !fates[i].Kept {
				t.Fatalf("%v, trace %d, keeping %d: %+v, %+v", cluster, left, i, fates, open)
			}
		}
	})
}
