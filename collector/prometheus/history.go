package prometheus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

type metricQuery struct {
	metric metrics.Metric
	name   string
	query  string
}

const (
	certFailures = `rate(mysql_global_status_wsrep_local_cert_failures%[1]s[4m])`
	aborts       = `rate(mysql_global_status_wsrep_local_bf_aborts%[1]s[4m])`
)

// series has the PromQL for each metric; %s is the node selector. Rates use a four-minute window because many servers
// scrape only once a minute.
var series = []metricQuery{
	{metrics.Paused, "paused", `rate(mysql_global_status_wsrep_flow_control_paused_ns%s[4m]) / 1e9`},
	{metrics.RecvQueue, "recvq", `mysql_global_status_wsrep_local_recv_queue%s`},
	{metrics.SendQueue, "sendq", `mysql_global_status_wsrep_local_send_queue%s`},
	{metrics.Replicated, "replicated", `rate(mysql_global_status_wsrep_replicated%s[4m])`},
	{metrics.Received, "received", `rate(mysql_global_status_wsrep_received%s[4m])`},
	{metrics.Questions, "questions", `rate(mysql_global_status_questions%s[4m])`},
	{metrics.Running, "running", `mysql_global_status_threads_running%s`},
	{metrics.Conflicts, "conflicts", certFailures + " > " + aborts + " or " + aborts}, // the greater: they overlap
}

const (
	maxPoints   = 200_000
	readTimeout = 15 * time.Second
)

// Read returns the 24 hours before until. Errors are a single line and contain no password.
func (s *Server) Read(ctx context.Context, nodes []*model.Node, until time.Time) (*metrics.Day, error) {
	ctx, stop := context.WithTimeout(ctx, readTimeout)
	defer stop()
	known := hostsOf(nodes)
	if len(known) == 0 {
		return nil, errors.New("no node has a name to look for")
	}
	var parts []string
	for _, q := range series {
		parts = append(parts, fmt.Sprintf(`label_replace(%s, "galeratop", "%s", "", "")`, fmt.Sprintf(q.query, selector(known)), q.name))
	}
	minutes := 1 + int(metrics.DaySpan/time.Minute)*len(series)*len(nodes)/maxPoints
	list, err := s.queryRange(ctx, strings.Join(parts, " or "), until, minutes)
	if err != nil {
		return nil, err
	}
	day, found := metrics.NewDay(), 0
	for i := range list {
		node := known.node(list[i].Metric["instance"])
		at := slices.IndexFunc(series, func(q metricQuery) bool { return q.name == list[i].Metric["galeratop"] })
		if node == "" || at < 0 {
			continue
		}
		found++
		for _, p := range list[i].Values {
			for m := range minutes {
				if t := p.at.Add(time.Duration(m) * time.Minute); !t.After(until) {
					day.Fill(node, series[at].metric, t, p.value)
				}
			}
		}
	}
	if found == 0 {
		return nil, s.noMatchError(ctx, until)
	}
	return day, nil
}

// noMatchError lists the instances that the server has, when none matches a node.
func (s *Server) noMatchError(ctx context.Context, until time.Time) error {
	list, err := s.queryRange(ctx, "group by (instance) (mysql_up)", until, int(metrics.DaySpan/time.Minute))
	if err != nil {
		return err
	}
	var names []string
	for i := range list {
		names = append(names, list[i].Metric["instance"])
	}
	if len(names) == 0 {
		return errors.New("it has no metrics of mysqld_exporter")
	}
	slices.Sort(names)
	return errors.New("it has none of these nodes, only " + humanize.Some(names))
}
