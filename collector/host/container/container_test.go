package container

import (
	"strings"
	"testing"
)

// docker is the part of docker's answer that is read.
const docker = `[{"Id": "0123456789abcdef", "Name": "/db1", "Image": "sha256:fedcba9876543210", "Path": "docker-entrypoint.sh",
"Args": ["mariadbd"], "State": {"Status": "STATUS", "StartedAt": "2026-01-02T03:04:05Z"},
"Config": {"Env": ["A=b=c"], "Entrypoint": ["docker-entrypoint.sh"]},
"HostConfig": {"NetworkMode": "shop", "RestartPolicy": {"Name": "unless-stopped"}},
"Mounts": [{"Type": "volume", "Name": "data", "Destination": "/var/lib/mysql"}, {"Type": "tmpfs", "Destination": "/var/lib/mysql/tmp"}],
"NetworkSettings": {"Ports": {"3306/tcp": [{"HostIp": "0.0.0.0", "HostPort": "13306"}], "4567/tcp": null},
"Networks": {"shop": {"IPAddress": "192.0.2.2"}}}}]`

func TestADescriptionIsRead(t *testing.T) {
	wanted := map[string]Status{"exited": Stopped, "paused": Paused, "restarting": Restarting, "stopping": Running, "": Running}
	for status, want := range wanted {
		c, err := Parse([]byte(strings.Replace(docker, "STATUS", status, 1)))
		if err != nil || c.Status != want || c.Name != "db1" || !c.Restarts || c.Env["A"] != "b=c" || c.IsHost() {
			t.Fatalf("%s: %+v, %v", status, c, err)
		}
	}
	c, _ := Parse([]byte(docker))
	if published, own := c.Endpoint("3306"), c.Endpoint("4567"); published != "127.0.0.1:13306" || own != "192.0.2.2:4567" {
		t.Error(published, own)
	}
	for file, want := range map[string]bool{"/var/lib/mysql": true, "/var/lib/mysql.copy": false, "/var/lib/mysql/tmp/a": false, "": false} {
		if got := c.MountOf(file) != nil; got != want {
			t.Errorf("%q is in a volume: %v", file, got)
		}
	}
	for _, text := range []string{"", "[]", "{}", strings.Replace(docker, "sha256:", "--privileged ", 1)} {
		if _, err := Parse([]byte(text)); err == nil {
			t.Errorf("%.60q was accepted", text)
		}
	}
}

func TestOptionsComeFromTheCommandAndTheEnvironment(t *testing.T) {
	for _, c := range []struct {
		command, env, want string
		known              bool
	}{
		{"docker-entrypoint.sh|mariadbd|--wsrep-new-cluster", "", "--wsrep-new-cluster", true},
		{"docker-entrypoint.sh|--datadir|/data|--a=b c", "", "--datadir=/data|--a=b c", true},
		{"/sbin/tini|--|mysqld", "_WSREP_NEW_CLUSTER=--wsrep-new-cluster", "--wsrep-new-cluster", true},
		{"sh|-c|exec mariadbd --x='a; b' $MORE ${NONE:---y}", "MORE=--wsrep_new_cluster", "--x=a; b|--wsrep_new_cluster|--y", true},
		{"sh|-c|if new; then mariadbd --wsrep-new-cluster; else mariadbd; fi", "", "--wsrep-new-cluster", true},
		{"/run.sh", "BITNAMI_APP_NAME=mariadb-galera", "--wsrep-cluster-address=gcomm://", true},
		{"/run.sh", bitnamiAddress + "=gcomm://a|MARIADB_GALERA_CLUSTER_BOOTSTRAP=no", "--wsrep-cluster-address=gcomm://a", true},
		{"/run.sh", bitnamiAddress + "=a|MARIADB_GALERA_CLUSTER_BOOTSTRAP=Yes", "--wsrep-cluster-address=a|--wsrep-new-cluster", true},
		{"/start.sh|seed", "", "", false},
	} {
		options, known := Options(strings.Split(c.command, "|"), Environment(strings.Split(c.env, "|")))
		var texts []string
		for _, o := range options {
			texts = append(texts, o.Text)
		}
		if got := strings.Join(texts, "|"); got != c.want || known != c.known {
			t.Errorf("%s with %s: %s, %v", c.command, c.env, got, known)
		}
	}
}
