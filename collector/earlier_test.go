package collector

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

var consoleBegan = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

func loggedAgo(ago time.Duration, text string) string {
	return consoleBegan.Add(-ago).Format(time.DateTime) + " 0 " + text + "\n"
}

func loggedView(ago time.Duration, seqno, own int) string {
	return loggedAgo(ago, fmt.Sprintf(`[Note] WSREP: ================================================
View:
  id: 6d0a2a1e-e792-11f1-a0f5-824a4f6df442:%d
  status: primary
  own_index: %d
  members(2):
	0: 11111111-e792-11f1-a0f5-824a4f6df442, db1
	1: 22222222-e792-11f1-a0f5-824a4f6df442, db2
=================================================`, seqno, own))
}

func loggedFailedStart(ago time.Duration) string {
	return loggedAgo(ago, "[Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 812") +
		loggedAgo(ago, "[ERROR] the moon is in the way") + loggedAgo(ago, "[ERROR] Aborting")
}

func earlierOf(logs ...string) []model.Event {
	var p earlier
	for i, text := range logs {
		name := fmt.Sprint("db", i+1)
		p.add(name, name, errorlog.Parse(text, time.UTC), consoleBegan)
	}
	return p.events
}

func TestAViewThatSeveralNodesLoggedIsOneEventAndOnlyThePastIsTold(t *testing.T) {
	events := earlierOf(
		loggedView(2*earlierSpan, 3, 0)+loggedView(time.Hour, 7, 0)+loggedView(-time.Second, 9, 0),
		loggedView(55*time.Minute, 7, 1), // its clock is wrong
	)
	if len(events) != 1 || !slices.Equal(events[0].Nodes, []string{"db1", "db2"}) || events[0].Kind != model.EventLogged {
		t.Errorf("%+v", events)
	}
	if data, err := json.Marshal(model.Snapshot{Earlier: events}); err != nil || strings.Contains(string(data), "db1") {
		t.Errorf("they are recorded: %s, %v", data, err)
	}
}

func TestALoopOfFailedStartsIsFoldedAndHasItsReason(t *testing.T) {
	var log strings.Builder
	for i := 200; i > 0; i-- {
		log.WriteString(loggedFailedStart(time.Duration(i) * 10 * time.Second))
	}
	events := earlierOf(log.String())
	if len(events) != 4 {
		t.Fatalf("%+v", events)
	}
	if last := events[3]; last.Level != model.LevelCritical || !strings.Contains(last.Text, "moon") || !strings.Contains(last.Text, "200") {
		t.Errorf("%+v", last)
	}
}

func TestEarlierEventsAreBoundedAndKeepTheNewest(t *testing.T) {
	var log strings.Builder
	for i := 400; i > 0; i-- {
		log.WriteString(loggedFailedStart(time.Duration(i) * 2 * seriesGap))
	}
	if events := earlierOf(log.String()); len(events) != earlierEvents || consoleBegan.Sub(events[len(events)-1].At) != 2*seriesGap {
		t.Errorf("%d events", len(events))
	}
}
