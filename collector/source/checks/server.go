package checks

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// bySQL completes a source that asks each server. What was known stays if that fails.
func bySQL[T any](
	c *Site, s *source.Of[T], read func(context.Context, *db.Session, source.Job) (T, error),
) source.Source {
	s.Timeout, s.Wait = timeout, source.UsualWait
	s.Read = func(ctx context.Context, j source.Job, known *T) error {
		return c.onServer(ctx, j, func(session *db.Session) error {
			now, err := read(ctx, session, j)
			if err == nil {
				*known = now
			}
			return err
		})
	}
	return s
}

func (c *Site) timeZone() source.Source {
	return bySQL(c, &source.Of[*model.Zone]{
		ID: "time-zone", What: "the time zone", Every: seldom,
		Applies: func(j source.Job) bool { return j.Node.InGroup() },
		Put:     func(j source.Job, zone *model.Zone) { j.Node.Found.Zone = zone },
	}, readZone)
}

// readZone asks for fixed dates: two nodes may be read on either side of a change to summer time.
func readZone(ctx context.Context, session *db.Session, j source.Job) (zone *model.Zone, err error) {
	offset := func(month int) string {
		day := fmt.Sprintf("'%d-%02d-15'", j.At.Year(), month)
		return "TIMESTAMPDIFF(MINUTE, " + day + ", CONVERT_TZ(" + day + ", '+00:00', @@GLOBAL.time_zone))"
	}
	sql := "SELECT " + offset(1) + " AS galeratop_january, " + offset(7) + " AS galeratop_july" // top knows it by that
	err = session.Rows(ctx, sql, 1, func(r db.Row) {
		if r.Num(0).Known && r.Num(1).Known {
			zone = &model.Zone{time.Duration(r.Num(0).V) * time.Minute, time.Duration(r.Num(1).V) * time.Minute}
		}
	})
	return zone, err
}

func (c *Site) serverLimits() source.Source {
	return bySQL(c, &source.Of[[]model.ResourceLimit]{
		ID: "server-limits", What: "the server's limits", Applies: source.Answers, Every: seldom,
		Put: func(j source.Job, known []model.ResourceLimit) { j.Node.Found.ServerLimits = known },
	}, readServerLimits)
}

func readServerLimits(ctx context.Context, session *db.Session, j source.Job) ([]model.ResourceLimit, error) {
	const statements = "Prepared_stmt_count"
	files := model.ResourceLimit{Of: model.Descriptors, Most: model.ParseNum(j.Node.Setting("open_files_limit")).V}
	prepared := model.ResourceLimit{Of: model.Prepared, Most: model.ParseNum(j.Node.Setting("max_prepared_stmt_count")).V}
	names := append([]string{statements}, model.DescriptorCounters...)
	err := session.Rows(ctx, "SHOW GLOBAL STATUS WHERE Variable_name IN "+list(names), len(names), func(r db.Row) {
		if r.Raw(0) == statements {
			prepared.Used = r.Num(1).V
		} else {
			files.Used += r.Num(1).V
		}
	})
	return []model.ResourceLimit{files, prepared}, err
}

func list(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = quote.Literal(text)
	}
	return "(" + strings.Join(quoted, ",") + ")"
}

func hasPlugin(ctx context.Context, session *db.Session, name string) (has bool, err error) {
	sql := "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_NAME = " + quote.Literal(name)
	err = session.Rows(ctx, sql, 1, func(db.Row) { has = true })
	return has, err
}
