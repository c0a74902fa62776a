package kube

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The conditions and events here are as mariadb-operator 26.6.0 and Kubernetes 1.34 wrote them.

var crashedAt = time.Date(2026, 12, 29, 4, 41, 15, 0, time.UTC)

func statusWith(ready, galera, notes string) string {
	reason := map[string]string{"True": "GaleraReady", "False": "GaleraNotReady"}[galera]
	return fmt.Sprintf(`"status": {"conditions": [
		{"type": "Ready", "status": "False", "reason": %q, "lastTransitionTime": "2026-12-29T04:41:15Z"},
		{"type": "GaleraReady", "status": %q, "reason": %q, "lastTransitionTime": "2026-12-29T04:41:49Z"}],
		"galeraRecovery": %s}`, ready, galera, reason, notes)
}

func TestWhatTheOperatorDoesFollowsFromItsResource(t *testing.T) {
	const suspend, chosen = `"spec": {"suspend": true}, `, `{"bootstrap": {"pod": "db-2", "time": "2026-12-29T04:42:31Z"}}`
	const patient = `"spec": {"galera": {"recovery": {"clusterHealthyTimeout": "5m0s"}}}, `
	notReady, begun := statusWith("StatefulSetNotReady", "True", "null"), statusWith("GaleraNotReady", "False", chosen)
	for name, c := range map[string]struct {
		resource string
		ready    int
		after    time.Duration
		operator *deployment
		want     model.ManagerActivity
	}{
		"one pod is down":           {notReady, 2, time.Hour, nil, ""},
		"all have just failed":      {notReady, 0, 20 * time.Second, nil, model.ManagerWaiting},
		"it does not notice":        {notReady, 0, 2 * time.Minute, nil, model.ManagerStuck},
		"it was told to be patient": {patient + notReady, 0, 2 * time.Minute, nil, model.ManagerWaiting},
		"it recovers":               {begun, 0, 2 * time.Minute, nil, model.ManagerRecovering},
		"it does not get on":        {begun, 0, time.Hour, nil, model.ManagerStuck},
		"a long SST":                {begun, 1, time.Hour, nil, model.ManagerRecovering},
		"suspended before":          {suspend + statusWith("Suspended", "False", "null"), 0, time.Hour, nil, model.ManagerSuspended},
		"suspended too late":        {suspend + begun, 0, time.Minute, nil, model.ManagerRecovering},
		"scaled to 0":               {begun, 0, time.Minute, &deployment{}, model.ManagerStopped},
		"its resource is not read":  {`"spec": {}`, 0, time.Hour, nil, ""},
	} {
		o := operatorView{
			resource: &resource{}, deployment: c.operator, pods: []string{"db-0", "db-1", "db-2"},
			ready: c.ready, changed: crashedAt, now: crashedAt.Add(c.after),
		}
		if err := json.Unmarshal([]byte("{"+c.resource+"}"), o.resource); err != nil {
			t.Fatal(err)
		}
		if got, doing := o.activity(); got != c.want {
			t.Errorf("%s: %q: %s", name, got, doing)
		}
		if c.want == model.ManagerSuspended && o.recovers() {
			t.Errorf("%s: it is said to recover", name)
		}
	}
}

func TestAnOperatorOfOtherNamespacesIsNotOurs(t *testing.T) {
	for watched, ignores := range map[string]bool{"": false, "shop": false, "blog,shop": false, "shop2": true} {
		var d deployment
		d.Spec.Template.Spec.Containers = []container{{Env: []variable{{Name: "WATCH_NAMESPACE", Value: watched}}}}
		if d.ignores("shop") != ignores {
			t.Errorf("%q is ignored: %t", watched, !ignores)
		}
	}
}

func TestTheKillOfTheContainerBeforeIsRemembered(t *testing.T) {
	killed := &event{Message: "Container mariadb failed startup probe, will be restarted", LastTimestamp: crashedAt}
	for pause, want := range map[time.Duration]time.Time{30 * time.Second: crashedAt, time.Hour: {}, -time.Minute: {}} {
		if got := killedBefore([]*event{killed}, "mariadb", &model.PodEnd{Started: crashedAt.Add(pause)}); !got.Equal(want) {
			t.Errorf("after %v: %v", pause, got)
		}
	}
}

func TestAPodThatIsNotMadeHasTheReasonAndTheHolderOfItsClaim(t *testing.T) {
	const (
		failed = `{"reason": "FailedCreate", "lastTimestamp": "2026-12-29T04:48:16Z",
			"message": "create Pod db-0 in StatefulSet db failed error: pvc storage-db-0 is being deleted"}`
		made = `{"reason": "SuccessfulCreate", "lastTimestamp": "2026-12-29T04:48:16Z",
			"message": "create Pod db-0 in StatefulSet db successful"}`
		backup = `{"metadata": {"name": %q}, "status": {"phase": %q}, "spec": {"volumes": [{"persistentVolumeClaim": {"claimName": %q}}]}}`
	)
	var s surroundings
	pods := []string{
		fmt.Sprintf(backup, "done", "Succeeded", "storage-db-0"), fmt.Sprintf(backup, "busy", "Running", "storage-db-0"),
		fmt.Sprintf(backup, "other", "Succeeded", "storage-old-db-0"),
	}
	if err := json.Unmarshal([]byte("["+strings.Join(pods, ",")+"]"), &s.jobPods); err != nil || s.holders("db-0") != "done" {
		t.Errorf("the holders are %q, %v", s.holders("db-0"), err)
	}
	if err := json.Unmarshal([]byte("["+failed+","+made+"]"), &s.events); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		slices.Reverse(s.events)
		if got := s.refusal("db-0"); got != "" {
			t.Errorf("it was made since, and is refused: %s", got)
		}
	}
	s.events = s.events[:1]
	if s.refusal("db-0") == "" || s.refusal("db-1") != "" {
		t.Errorf("refused are %q and %q", s.refusal("db-0"), s.refusal("db-1"))
	}
}

func TestARefusalEndsWithALaterStartOfThePod(t *testing.T) {
	const events = `[{"reason": "FailedCreate", "lastTimestamp": "2026-12-29T11:32:46Z",
		"involvedObject": {"kind": "StatefulSet", "name": "db"},
		"message": "create Pod db-1 in StatefulSet db failed error: pvc storage-db-1 is being deleted"},
		{"reason": "Started", "lastTimestamp": "2026-12-29T%sZ",
		"involvedObject": {"kind": "Pod", "name": %q}, "message": "Started container init"}]`
	for _, c := range []struct {
		pod, at string
		refused []string
	}{
		{"db-1", "11:32:48", nil},
		{"db-1", "11:31:44", []string{"db-1"}},
		{"db-0", "11:32:48", []string{"db-1"}},
	} {
		var s surroundings
		err := json.Unmarshal(fmt.Appendf(nil, events, c.at, c.pod), &s.events)
		if got := s.refusedPods(); err != nil || !slices.Equal(got, c.refused) {
			t.Errorf("%s started at %s: %v are refused, %v", c.pod, c.at, got, err)
		}
	}
}
