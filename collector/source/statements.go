package source

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
)

// UsualWait is the Wait of a source that is quick on a sound server.
const UsualWait = 4 * time.Second

// plainNames are for the statements whose own name would tell a person nothing.
var plainNames = map[*db.Statement]string{
	db.View: "the last change of membership", db.Files: "the age of the data files",
	db.Tallies: "failed statements and logins",
}

// Statements returns a source for each statement that a node's second connection reads for the diagnosis.
func Statements() (all []Source) {
	for _, st := range db.Slow {
		if st.Cadence.Hidden == 0 {
			continue
		}
		all = append(all, &Of[struct{}]{
			ID: strings.ReplaceAll(st.Name, " ", "-"), What: cmp.Or(plainNames[st], st.Name), Wait: UsualWait,
			Applies: func(j Job) bool { return j.Node.Up() && appliesTo(st, j.Node) },
			State:   func(j Job) error { return stateOf(st, j) },
		})
	}
	return append(all, otherEngines)
}

var otherEngines = &Of[struct{}]{
	ID: "other-engines", What: "some writes to Aria or MEMORY tables",
	Applies: func(j Job) bool { return j.Node.InGroup() && j.Node.Sample.Server.PerfSchema == model.On },
	State: func(j Job) error {
		switch tallies := j.Node.Sample.Slow.Tallies; {
		case tallies == nil:
			return ErrPending
		case tallies.TablesUnread:
			return Cut("the tables are too many, or their statistics cannot be read; galeratop report lists them")
		}
		return nil
	},
}

func appliesTo(st *db.Statement, n *model.Node) bool {
	if _, has := st.Form(&n.Sample.Server); !has && len(st.Forms) > 0 {
		return false
	}
	switch {
	case st == db.Members:
		return !n.WithoutGalera()
	case st == db.BinaryLogs:
		return model.ParseFlag(n.Setting("log_bin")) == model.On
	case st.Cadence.When != nil: // only the poller's own sample says whether it is due
		return n.Sample.Slow.Reading(st.Subject) != nil && st.Cadence.When(n.Sample)
	}
	return true
}

func stateOf(st *db.Statement, j Job) error {
	const late = 90 * time.Second // an expensive statement pauses for up to a minute
	switch r := j.Node.Sample.Slow.Reading(st.Subject); {
	case r == nil && st.Cadence.Unless != nil:
		if st.Cadence.Unless(j.Node.Sample) {
			return cost.ErrRefused
		}
		return ErrPending
	case r == nil:
		return ErrPending
	case r.Grant != "":
		return Lacks(r.Grant)
	case r.Error != "":
		return errors.New(r.Error)
	case st == db.Tallies && j.Node.Sample.Slow.Tallies.Span == 0: // only a second reading shows what grows
		return ErrPending
	case st.Subject == model.SubjectEvents && hidesEvents(j.Node):
		return Lacks("EVENT")
	case st.Cadence.When == nil && j.At.Sub(r.At) > st.Cadence.Hidden+j.Interval+late:
		return ErrPending
	}
	return nil
}

// hidesEvents reports whether a server runs events that it may leave out of its list, without an error.
func hidesEvents(n *model.Node) bool {
	grants := n.Sample.Slow.Grants
	runs := model.ParseFlag(n.Setting("event_scheduler")) == model.On
	return runs && grants != nil && !db.Privileges(grants.Global).Has("EVENT")
}
