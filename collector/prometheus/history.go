package prometheus

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

type metricQuery struct {
	metric metrics.Metric
	name   string
	query  string
}

const (
	certFailures = `rate(mysql_global_status_wsrep_local_cert_failures%[1]s[%[2]dm])`
	aborts       = `rate(mysql_global_status_wsrep_local_bf_aborts%[1]s[%[2]dm])`
)

// series has the PromQL for each metric; its arguments are the node selector and the minutes of a rate's window.
var series = []metricQuery{
	{metrics.Paused, "paused", `rate(mysql_global_status_wsrep_flow_control_paused_ns%[1]s[%[2]dm]) / 1e9`},
	{metrics.RecvQueue, "recvq", `mysql_global_status_wsrep_local_recv_queue%[1]s`},
	{metrics.SendQueue, "sendq", `mysql_global_status_wsrep_local_send_queue%[1]s`},
	{metrics.Replicated, "replicated", `rate(mysql_global_status_wsrep_replicated%[1]s[%[2]dm])`},
	{metrics.Received, "received", `rate(mysql_global_status_wsrep_received%[1]s[%[2]dm])`},
	{metrics.Questions, "questions", `rate(mysql_global_status_questions%[1]s[%[2]dm])`},
	{metrics.Running, "running", `mysql_global_status_threads_running%[1]s`},
	{metrics.Conflicts, "conflicts", certFailures + " > " + aborts + " or " + aborts}, // the greater: they overlap
}

const (
	maxPoints   = 200_000
	readTimeout = 15 * time.Second
)

// Read implements longterm.Source, for graphs only. Errors are a single line and contain no password.
func (s *Server) Read(ctx context.Context, q longterm.Query) ([]longterm.Interval, error) {
	known := hostsOf(q.Nodes)
	if len(known) == 0 { // Only who draws graphs names the nodes.
		return nil, nil
	}
	all, err := s.read(ctx, q, known)
	if err != nil {
		return nil, fmt.Errorf("no earlier graphs from %v: %w", s, err)
	}
	return all, nil
}

func (s *Server) read(ctx context.Context, q longterm.Query, known hosts) ([]longterm.Interval, error) {
	const leastWindow = 4 // minutes; many servers scrape only once a minute
	ctx, stop := context.WithTimeout(ctx, readTimeout)
	defer stop()
	step := min(q.Step, 6*time.Hour) // A gauge is read at one moment of each step.
	step *= time.Duration(1 + int(q.To.Sub(q.From)/step)*len(series)*len(q.Nodes)/maxPoints)
	parts := make([]string, 0, len(series))
	for _, one := range series {
		query := fmt.Sprintf(one.query, selector(known), max(leastWindow, int(step.Minutes())))
		parts = append(parts, fmt.Sprintf(`label_replace(%s, "galeratop", "%s", "", "")`, query, one.name))
	}
	list, err := s.queryRange(ctx, strings.Join(parts, " or "), q, step)
	if err != nil {
		return nil, err
	}
	byTime := map[time.Time]*longterm.Interval{}
	for i := range list {
		id := known.node(list[i].Metric["instance"])
		node := lists.Find(q.Nodes, func(n *model.Node) bool { return n.ID == id })
		at := slices.IndexFunc(series, func(one metricQuery) bool { return one.name == list[i].Metric["galeratop"] })
		if node != nil && at >= 0 {
			addPoints(byTime, list[i].Values, step, node.Name, series[at].metric)
		}
	}
	if len(byTime) == 0 {
		return nil, s.noMatchError(ctx, q)
	}
	all := make([]longterm.Interval, 0, len(byTime))
	for _, at := range slices.SortedFunc(maps.Keys(byTime), time.Time.Compare) {
		all = append(all, *byTime[at])
	}
	return all, nil
}

// addPoints lets each point stand for the step that ends with it.
func addPoints(to map[time.Time]*longterm.Interval, points []point, step time.Duration, node string, m metrics.Metric) {
	for _, p := range points {
		if p.value < 0 {
			continue
		}
		if to[p.at] == nil {
			to[p.at] = &longterm.Interval{From: p.at.Add(-step), To: p.at, Nodes: map[string]longterm.Values{}}
		}
		nodes := to[p.at].Nodes
		if nodes[node] == nil {
			nodes[node] = longterm.Values{}
		}
		nodes[node][m.String()] = longterm.Value{Mean: float32(p.value)}
	}
}

// noMatchError lists the instances that the server has, when none matches a node.
func (s *Server) noMatchError(ctx context.Context, q longterm.Query) error {
	list, err := s.queryRange(ctx, "group by (instance) (mysql_up)", q, q.To.Sub(q.From))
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
