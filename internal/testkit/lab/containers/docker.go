package containers

import (
	"os"
	"strings"
	"testing"
)

// RuntimeVariable set to docker gives each cluster a real Docker engine. Run the tests in a network namespace of
// their own then: an engine takes the network that it finds for its own.
const RuntimeVariable = "GALERATOP_LAB_RUNTIME"

func (c *Cluster) dockerHost() string { return "unix://" + c.Dir + "/docker.sock" }

// startDocker starts an engine with its own data and socket, and gives it the image and the network. removal stops it.
func (c *Cluster) startDocker() {
	c.t.Helper()
	podman := c.Podman
	c.Podman, c.volumes = c.Dir+"/bin/docker", c.Dir+"/docker/volumes"
	c.write(c.Podman, "#!/bin/sh\nexec /usr/bin/docker --host "+c.dockerHost()+" \"$@\"\n")
	c.run("sh", "-ec", `cd "$1"; echo {} >daemon.json
setsid -f dockerd --config-file daemon.json --data-root "$1/docker" --exec-root "$1/x" --pidfile "$1/docker.pid" \
  --host "$2" --bridge none --iptables=false --ip-masq=false >docker.log 2>&1
timeout 60 sh -c 'until bin/docker version >/dev/null 2>&1; do sleep 0.2; done' || { tail docker.log; exit 1; }
"$3" save --quiet `+Image+` | bin/docker load`, "sh", c.Dir, c.dockerHost(), podman)
	c.Run("network", "create", "--subnet", c.Address(0)+"/28", "--opt", "com.docker.network.bridge.name="+c.bridge(),
		"lab")
}

const composeService = `
  {name}:
    image: ` + Image + `
    container_name: {name}
    hostname: {name}
    restart: always
    command: [--wsrep-on=ON, "--wsrep-cluster-address=gcomm://db1,db2,db3", --wsrep-node-address={ip}]
    volumes: ["{name}:/var/lib/mysql", "./galera.cnf:/etc/mysql/conf.d/galera.cnf:ro"]
    networks: {lab: {ipv4_address: {ip}}}`

// StartByCompose starts a cluster from a compose file, with the engine's own names. It skips the test without Docker.
func StartByCompose(t *testing.T) *Cluster {
	t.Helper()
	if os.Getenv(RuntimeVariable) != "docker" {
		t.Skip("needs " + RuntimeVariable + "=docker")
	}
	c := prepare(t)
	var file strings.Builder
	file.WriteString("networks: {lab: {external: true}}\n")
	file.WriteString("volumes: {db1: {name: db1}, db2: {name: db2}, db3: {name: db3}}\nservices:")
	for _, n := range c.Nodes {
		file.WriteString(strings.NewReplacer("{name}", n.Name, "{ip}", n.IP).Replace(composeService))
	}
	c.write(c.Dir+"/compose.yml", file.String())
	c.run("env", "DOCKER_HOST="+c.dockerHost(), "docker-compose", "-f", c.Dir+"/compose.yml", "up", "--no-start")
	return c.found()
}
