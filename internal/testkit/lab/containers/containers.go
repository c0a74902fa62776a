package containers

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// Image is the name of the image that the nodes run.
const Image = "localhost/mariadb"

//go:embed image.sh
var imageScript string

// Cluster is three nodes in the containers db1, db2 and db3. The account lab, with the password lab, may do everything.
type Cluster struct {
	// Podman is a program that runs podman on this cluster's storage. Beside it is one named docker that does the same.
	Podman string
	// Runtime is podman or docker. With docker, Podman runs that on an engine of this cluster's own.
	Runtime string
	Dir     string
	Nodes   []*Node

	t       *testing.T
	volumes string // their directory
	subnet  int    // which sixteenth of network
}

// Node is one container.
type Node struct {
	Name, IP string
	DB       *sql.DB
}

const network = "10.78.63."

// prepare makes a cluster's storage and network, and no container yet.
func prepare(t *testing.T) *Cluster {
	t.Helper()
	tier.RequireRoot(t)
	root := string(cluster.FindRelease(t, "trixie"))
	dir, err := os.MkdirTemp("", "galeratop-pod-") //nolint:usetesting // the paths of sockets in it must be short
	if err != nil {
		t.Fatal(err)
	}
	c := &Cluster{t: t, Dir: dir, volumes: dir + "/storage/volumes", Podman: filepath.Join(dir, "bin", "podman")}
	c.Runtime = cmp.Or(os.Getenv(RuntimeVariable), "podman")
	c.claimSubnet()
	c.removeAtEnd()
	c.configure(root + "-image")
	c.run("unshare", "--mount", "env", "CONTAINERS_CONF="+dir+"/containers.conf",
		"bash", "-c", strings.TrimSpace(imageScript), "image.sh", root, root+"-image")
	if c.Runtime == "docker" {
		c.startDocker()
	}
	for i := 1; i <= 3; i++ {
		n := &Node{Name: fmt.Sprint("db", i), IP: c.Address(1 + i)}
		n.DB = c.open(n.IP)
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

// Start starts a cluster, with more options for podman create, and waits until all nodes are Synced.
func Start(t *testing.T, options ...string) *Cluster {
	t.Helper()
	c := prepare(t)
	for _, n := range c.Nodes {
		c.Create(n, options)
	}
	return c.found()
}

// found starts the containers for the first time.
func (c *Cluster) found() *Cluster {
	c.t.Helper()
	root := string(cluster.FindRelease(c.t, "trixie"))
	for _, n := range c.Nodes {
		// With one position on all of them, they need no SST to meet.
		c.run("cp", "-a", c.imageData(root+"-image")+"/.", c.DataDir(n))
	}
	view := "my_uuid: " + member + "\n#vwbeg\nview_id: 3 " + member + " 1\nbootstrap: 0\nmember: " + member + " 0\n#vwend\n"
	c.write(c.DataDir(c.Nodes[0])+"/gvwstate.dat", view)
	c.Run("start", "db1")
	c.Await(c.Nodes[0], "wsrep_local_state_comment", "Synced")
	c.Run("start", "db2", "db3")
	c.AwaitWhole()
	return c
}

// member is what db1 calls itself in the view that makes it Primary at its first start.
const member = "11111111-1111-1111-1111-111111111111"

func (c *Cluster) imageData(store string) string {
	found, _ := filepath.Glob(store + "/overlay/*/diff/var/lib/mysql")
	if len(found) != 1 {
		c.t.Fatalf("the image's data: %q", found)
	}
	return found[0]
}

// Address returns an address of the cluster's subnet, from 1 to 14. The first is this host's, the next three the nodes'.
func (c *Cluster) Address(i int) string { return fmt.Sprint(network, c.subnet*16+i) }

func (c *Cluster) bridge() string { return fmt.Sprint("galeratop", c.subnet) }

// claimSubnet takes the first subnet whose bridge it can create.
func (c *Cluster) claimSubnet() {
	for c.subnet = range 16 {
		if exec.CommandContext(c.t.Context(), "ip", "link", "add", c.bridge(), "type", "bridge").Run() == nil {
			return
		}
	}
	_ = os.Remove(c.Dir)
	c.t.Fatal("no bridge can be created: ip link add")
}

// removal waits for the end of its input, so it also works if the test is killed. The helper that ends by itself may
// still be removing its container, so it tries again.
const removal = `trap '' HUP INT TERM
while read -r line; do :; done
if engine=$(cat "$1/docker.pid"); then
  "$1/bin/docker" ps -aq | xargs -r "$1/bin/docker" rm --force
  kill "$engine"; timeout 30 tail --pid="$engine" -f /dev/null
fi
for try in 1 2 3; do "$1/bin/podman" rm --all --force --time 0 && break; done
ip link delete "$2"
for try in 1 2 3 4 5; do
	sleep 1
	grep -o " $1/[^ ]*" /proc/mounts | sort -r | xargs -r umount -l
	rm -rf --one-file-system "$1" && sleep 0.5 && [ ! -e "$1" ] && exit
done
exit 1`

func (c *Cluster) removeAtEnd() {
	cmd := exec.Command("sh", "-c", removal, "sh", c.Dir, c.bridge()) //nolint:noctx // it must outlive the test
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		for _, n := range c.Nodes {
			if c.t.Failed() {
				log, _ := exec.Command(c.Podman, "logs", "--tail=25", n.Name).CombinedOutput() //nolint:noctx // the test's has ended
				c.t.Logf("%s:\n%s", n.Name, log)
			}
			_ = n.DB.Close()
		}
		_ = input.Close()
		if err := cmd.Wait(); err != nil {
			c.t.Errorf("%s was not removed: %v", c.Dir, err)
		}
	})
}

// Create makes a node's container anew, on the same volume, with more options for podman and more arguments for the server.
// Without an IP, it gets a new one at each start.
func (c *Cluster) Create(n *Node, options []string, arguments ...string) {
	c.t.Helper()
	c.Remove(n.Name)
	argv := append([]string{
		"create", "--pull=never", "--name", n.Name, "--hostname", n.Name,
		"-v", n.Name + ":/var/lib/mysql", "-v", c.Dir + "/galera.cnf:/etc/mysql/conf.d/galera.cnf:ro",
	}, options...)
	if !slices.Contains(options, "--network=host") {
		argv = append(argv, "--network=lab")
	}
	if n.IP != "" && n.IP != c.Address(1) {
		argv = append(argv, "--ip", n.IP)
	}
	members := "gcomm://" + c.Address(2) + "," + c.Address(3) + "," + c.Address(4)
	argv = append(argv, Image, "mariadbd", "--wsrep-on=ON", "--wsrep-cluster-address="+members)
	c.Run(append(argv, arguments...)...)
}

// Remove kills and removes a container, if there is one.
func (c *Cluster) Remove(name string) {
	_ = exec.CommandContext(c.t.Context(), c.Podman, "kill", name).Run()
	for range 50 { // the runtime may be removing it too
		_ = exec.CommandContext(c.t.Context(), c.Podman, "rm", "--force", name).Run()
		if exec.CommandContext(c.t.Context(), c.Podman, "container", "inspect", name).Run() != nil {
			return
		}
	}
}

// Follow connects to a node at the address that it has now.
func (c *Cluster) Follow(n *Node) {
	c.t.Helper()
	_ = n.DB.Close()
	n.IP = cmp.Or(c.Run("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", n.Name), n.IP)
	n.DB = c.open(n.IP)
}

// DataDir returns where a node's volume is on this host.
func (c *Cluster) DataDir(n *Node) string { return filepath.Join(c.volumes, n.Name, "_data") }

// Run runs podman and returns its output.
func (c *Cluster) Run(arguments ...string) string {
	c.t.Helper()
	return c.run(c.Podman, arguments...)
}

func (c *Cluster) run(program string, arguments ...string) string {
	c.t.Helper()
	out, err := exec.CommandContext(c.t.Context(), program, arguments...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s %.200q: %v\n%s", program, arguments, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (c *Cluster) write(file, text string) {
	c.t.Helper()
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(file, []byte(text), 0o755) //nolint:gosec // some are programs, and the servers read others
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *Cluster) open(ip string) *sql.DB {
	config := mysql.NewConfig()
	config.User, config.Passwd, config.Net, config.Addr = "lab", "lab", "tcp", ip+":3306"
	config.Timeout, config.ReadTimeout, config.Logger = time.Second, 30*time.Second, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		c.t.Fatal(err)
	}
	return sql.OpenDB(connector)
}

// Await waits until a status variable of a node has a value.
func (c *Cluster) Await(n *Node, variable, want string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Minute)
	defer cancel()
	var name, got string
	var err error
	for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		if err = n.DB.QueryRowContext(ctx, "SHOW GLOBAL STATUS LIKE '"+variable+"'").Scan(&name, &got); err == nil && got == want {
			return
		}
	}
	c.t.Fatalf("%s of %s is %q, not %q: %v", variable, n.Name, got, want, err)
}

// AwaitWhole waits until all nodes are Synced in one group.
func (c *Cluster) AwaitWhole() {
	c.t.Helper()
	for _, n := range c.Nodes {
		c.Await(n, "wsrep_cluster_size", "3")
		c.Await(n, "wsrep_local_state_comment", "Synced")
	}
}
