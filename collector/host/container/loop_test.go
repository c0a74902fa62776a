package container

import (
	"slices"
	"testing"
	"time"
)

func TestALoopIsAContainerThatWasRestartedOftenAndJustNow(t *testing.T) {
	const started = "2026-05-02T10:00:00.5Z"
	soon := time.Date(2026, 5, 2, 10, 0, 9, 0, time.UTC)
	for _, c := range []struct {
		container Container
		now       time.Time
		want      bool
	}{
		{Container{Restarts: true, Status: Restarting}, soon, true},
		{Container{Restarts: true, Status: Running, Retries: 4, Started: started}, soon, true},
		{Container{Restarts: true, Status: Running, Retries: 4, Started: started}, soon.Add(time.Hour), false},
		{Container{Restarts: true, Status: Running, Retries: 1, Started: started}, soon, false},
		{Container{Restarts: true, Status: Stopped, Retries: 4, Started: started}, soon, false},
	} {
		if c.container.Loops(c.now) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestBitnamisEnvironmentNamesTheCluster(t *testing.T) {
	options, _ := Options(nil, map[string]string{bitnamiApp: "mariadb-galera", "MARIADB_GALERA_CLUSTER_NAME": "shop"})
	if !slices.Contains(options, Option{"--wsrep-cluster-name=shop", "MARIADB_GALERA_CLUSTER_NAME"}) {
		t.Errorf("%+v", options)
	}
}
