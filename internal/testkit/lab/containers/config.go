package containers

import (
	"os/exec"
	"strings"
)

// files are what podman and the servers read. The network has no plugin that touches the host's firewall.
var files = map[string]string{
	"containers.conf": `[containers]
default_ulimits = ["nofile=10000:10000", "nproc=4000:4000"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
lock_type = "file"
tmp_dir = "{dir}/tmp"
[network]
network_backend = "cni"
network_config_dir = "{dir}/networks"
`,
	"storage.conf": `[storage]
driver = "overlay"
graphroot = "{dir}/storage"
runroot = "{dir}/run"
[storage.options]
additionalimagestores = [{images}]
`,
	"networks/lab.conflist": `{"cniVersion": "0.4.0", "name": "lab", "plugins": [{
"type": "bridge", "bridge": "{bridge}", "isGateway": true, "capabilities": {"ips": true},
"ipam": {"type": "host-local", "dataDir": "{dir}/addresses", "routes": [{"dst": "0.0.0.0/0"}], "ranges": [[{"subnet": "{subnet}/28"}]]}}]}
`,
	"galera.cnf": `[mariadbd]
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_cluster_name = shop
wsrep_provider_options = "gcache.size=32M;evs.suspect_timeout=PT10S;evs.inactive_timeout=PT20S"
wsrep_sst_method = rsync
binlog_format = ROW
innodb_autoinc_lock_mode = 2
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
`,
	"bin/podman": wrapper,
	"bin/docker": wrapper,
}

const wrapper = `#!/bin/sh
CONTAINERS_CONF={dir}/containers.conf CONTAINERS_STORAGE_CONF={dir}/storage.conf exec {podman} "$@"
`

func (c *Cluster) configure(images string) {
	podman, err := exec.LookPath("podman")
	if err != nil {
		c.t.Fatal(err)
	}
	fill := strings.NewReplacer("{dir}", c.Dir, "{images}", imageStores(images),
		"{bridge}", c.bridge(), "{subnet}", c.Address(0), "{podman}", podman)
	for name, text := range files {
		c.write(c.Dir+"/"+name, fill.Replace(text))
	}
}
