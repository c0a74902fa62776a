package db

import (
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/secret"
)

// Sample reads the server's current status, variables and replication state.
func (s *Session) Sample(ctx context.Context) (*model.Sample, error) {
	begin := time.Now()
	sample := &model.Sample{Server: s.Server}
	if err := s.Ask(ctx, Status, sample, 0); err != nil {
		return nil, err
	}
	sample.At, sample.Took = time.Now(), time.Since(begin)
	if err := s.Ask(ctx, Variables, sample, 0); err != nil {
		return nil, err
	}
	FinishReading(sample, Variables, begin, nil)
	err := s.AskAll(ctx, Replication, sample, 0)
	if Broken(err) {
		return nil, err
	}
	FinishReading(sample, Replication, begin, err)
	return sample, nil
}

// HasMemberTable reports whether a server has a membership table.
func HasMemberTable(server *model.Server) bool {
	_, ok := Members.Form(server)
	return ok
}

// LastMembers reads the membership table, which outside of a Primary Component
// lists the members of the last one.
func (s *Session) LastMembers(ctx context.Context) ([]model.Member, error) {
	sample := model.Sample{Server: s.Server}
	if err := s.AskAll(ctx, Members, &sample, 0); err != nil {
		return nil, err
	}
	return sample.Slow.Members.Rows, nil
}

// LogStart is the start of a MariaDB server's remaining binary logs.
type LogStart struct {
	After gtid.Position // the last transactions before them
	First gtid.Position // each domain's first GTID, if near the start
}

// LogStart reads where the binary logs of a MariaDB server begin.
func (s *Session) LogStart(ctx context.Context) (LogStart, error) {
	var out LogStart
	err := s.Ask(ctx, &Statement{
		Name:  "the oldest binary log",
		Forms: []Form{{SQL: "SHOW BINLOG EVENTS LIMIT 1000", Columns: []string{"Event_type", "Info"}, ByName: true}},
		Row: func(_ *model.Sample, r Row) {
			text := r.Text(1, gtidLimit)
			switch r.Raw(0) {
			case "Gtid_list":
				out.After = gtid.Parse(strings.Trim(text, "[]"))
			case "Gtid": // BEGIN GTID 0-1-7, followed by cid=12 in a group commit
				_, text, _ = strings.Cut(text, "GTID ")
				text, _, _ = strings.Cut(text, " ")
				for _, id := range gtid.Parse(text) {
					if _, known := out.First.In(id.Domain); !known {
						out.First = append(out.First, id)
					}
				}
			}
		},
	}, &model.Sample{Server: s.Server}, 0)
	return out, err
}

// Globals reads global variables, keyed by lower-case name; unknown ones are omitted. Names may contain only letters,
// digits and underscores.
func (s *Session) Globals(ctx context.Context, names ...string) (map[string]string, error) {
	out := make(map[string]string, len(names))
	err := s.Ask(ctx, &Statement{
		Name: "some settings",
		Forms: []Form{{
			SQL:     "SHOW GLOBAL VARIABLES WHERE Variable_name IN " + inList(names),
			Columns: []string{"Variable_name", "Value"},
		}},
		Row: func(_ *model.Sample, r Row) {
			name := strings.ToLower(r.Text(0, 64))
			out[name] = secret.Value(name, r.Text(1, 8192))
		},
	}, &model.Sample{Server: s.Server}, 0)
	return out, err
}
