package dialect

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// A RemainingDefect defect is met by a statement that galeratop needs, or that a person asks for.
type RemainingDefect struct {
	Ticket string
	When   string // what has to come together, and what follows

	// fixes has the first good release of each series of MariaDB, in order. A series that is not listed is taken to
	// have the defect if a later one had it.
	fixes []model.Release
	mySQL []span
}

var explainDefects = RemainingDefect{
	Ticket: "MDEV-21102, MDEV-31255, MDEV-36034", fixes: []model.Release{101116, 110410, 110806},
	When: "a crash, if you ask for the plan of a statement with certain subqueries",
}

var remaining = []RemainingDefect{
	{
		Ticket: "PS-8683", mySQL: []span{{80028, 80033}},
		When: "a hang, if the process list is read beside COM_CHANGE_USER and FLUSH STATUS",
	},
	{
		Ticket: "MDEV-40298", fixes: []model.Release{100628, 101119, 110413, 110809},
		When: "a crash, if the replica status is read while another program runs STOP SLAVE",
	},
	{
		Ticket: "MDEV-10653", fixes: []model.Release{100524, 100617, 101107},
		When: "a hang, if the replica status is read while a parallel replica stops with an error",
	},
	{
		Ticket: "MDEV-29575", fixes: []model.Release{100518, 100611},
		When: "a crash, if transactions are read while a connection with an XA transaction ends",
	},
	{
		Ticket: "MDEV-36545", fixes: []model.Release{100624, 101115, 110409, 110804},
		When: "a crash, if transactions are read during a lock conflict inside a full-text index",
	},
	{
		Ticket: "MDEV-37360", fixes: []model.Release{100624, 101115, 110409},
		When: "a crash, if InnoDB's status is read while the adaptive hash index is switched off",
	},
	{
		Ticket: "MDEV-29421", fixes: []model.Release{100524, 100617, 101107},
		When: "a hang, if the list of tables is read while Spider is in use",
	},
	explainDefects,
}

// RemainingDefects returns the defects of a server's release that galeratop does not avoid.
func RemainingDefects(s *model.Server) []RemainingDefect {
	return slices.DeleteFunc(slices.Clone(remaining), func(r RemainingDefect) bool { return !r.affects(s) })
}

// CrashesInExplain reports whether EXPLAIN can crash a server. The statement's text cannot rule that out: a view may
// hold the subquery.
func CrashesInExplain(s *model.Server) bool { return explainDefects.affects(s) }

func (r *RemainingDefect) affects(s *model.Server) bool {
	if s.Flavour != model.FlavourMariaDB {
		return (&Defect{releases: r.mySQL}).affects(s)
	}
	i := slices.IndexFunc(r.fixes, func(fix model.Release) bool { return fix/100 >= s.Release/100 })
	return i >= 0 && s.Release < r.fixes[i]
}
