package gather

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// copies reads a schema from each server for comparison. A server that fails is skipped and noted as a gap.
func (v *Survey) copies(ctx context.Context, name string, from []*Server, out *report.Checked) []schema.Copy {
	builders, errs := make([]builder, len(from)), make([]error, len(from))
	var reads safe.Group
	for i, s := range from {
		builders[i] = builder{server: s, name: name}
		reads.Go(func() { errs[i] = builders[i].read(ctx) })
	}
	reads.Wait()
	var all []schema.Copy
	for i, s := range from {
		b := &builders[i]
		if err := errs[i]; err != nil {
			out.Gaps = append(out.Gaps, gap("schema "+model.Printable(name, 64)+" on "+s.Name, err, "GRANT SELECT ON *.*"))
			continue
		}
		out.Gaps = append(out.Gaps, b.gaps...)
		all = append(all, schema.Copy{Schema: b.schema(), Node: s.Name})
	}
	return all
}

func (v *Survey) mixedVersions() bool {
	return slices.ContainsFunc(v.Servers, func(s *Server) bool {
		return s.session != nil && v.Servers[0].session != nil && s.session.Server.Build() != v.Servers[0].session.Server.Build()
	})
}

// confirmDifferences drops differences that were only DDL in flight.
func (v *Survey) confirmDifferences(ctx context.Context, scope *schema.Scope, found []model.Finding, out *report.Checked) []model.Finding {
	differs := func(f model.Finding) bool { return f.Rule == schema.Differs }
	if !slices.ContainsFunc(found, differs) {
		return found
	}
	if !v.caughtUp(ctx) {
		out.Gaps = append(out.Gaps, report.Gap{
			What: "whether schema " + model.Printable(scope.Name, 64) + " is the same on all nodes", Why: "one of them is behind, or its schema is being changed", Checks: []string{schema.Differs},
		})
		return slices.DeleteFunc(found, differs)
	}
	all := v.copies(ctx, scope.Name, v.Servers, &report.Checked{})
	if len(all) != 1+len(scope.Copies) {
		return found // cannot be rechecked
	}
	again := *scope
	again.Schema, again.Copies = all[0].Schema, all[1:]
	second := schema.Run(&again)
	return slices.DeleteFunc(found, func(f model.Finding) bool {
		return differs(f) && !slices.ContainsFunc(second, func(s model.Finding) bool {
			return s.Rule == f.Rule && s.About == f.About && reflect.DeepEqual(s.Evidence, f.Evidence)
		})
	})
}

const catchUpTimeout = 10 * time.Second

// caughtUp waits until every server has applied what any of them has now.
func (v *Survey) caughtUp(ctx context.Context) bool {
	most := int64(0)
	for begin, first := time.Now(), true; ctx.Err() == nil && time.Since(begin) < catchUpTimeout; first = false {
		behind := false
		for _, s := range v.Servers {
			err := s.rows(ctx, "SHOW GLOBAL STATUS LIKE 'wsrep_last_committed'", func(r db.Row) {
				n := r.Num(1).Or(0)
				behind = behind || n < most
				if first {
					most = max(most, n)
				}
			})
			if err != nil {
				return false
			}
		}
		if !first && !behind {
			return true
		}
		time.Sleep(200 * time.Millisecond)
	}
	return false
}
