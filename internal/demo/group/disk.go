package group

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// disk is the file system of a node's host. The rows of the running server are kept in Node.
type disk struct {
	Data    string          // @@datadir without the trailing slash
	Files   map[string]File // by absolute path
	options map[string]string
	Broken  bool      // an SST was interrupted in the middle of copying
	Written time.Time // when an SST last wrote all files; zero: before the simulation
}

// File is a file or a directory.
type File struct {
	Text string
	Dir  bool
	Size int64
	// Kept holds the rows, if this is a copy of TablesFile.
	Kept *tables
}

// Sizes and names on a host's disk.
const (
	DiskSize  = 200 << 30
	DataSize  = 48 << 30
	optionDir = "/etc/mysql"

	GrastateFile = "grastate.dat"
	gvwstateFile = "gvwstate.dat"
	TablesFile   = "ibdata1"
	SSTMark      = "sst_in_progress"
)

func newDisk(host string) *disk {
	d := &disk{Data: "/var/lib/mysql-" + host, Files: make(map[string]File), options: make(map[string]string)}
	for _, dir := range []string{"/", "/etc", "/run", "/var", "/var/lib", "/var/log", "/root", "/tmp", optionDir, "/etc/init.d", d.Data} {
		d.Files[dir] = File{Dir: true}
	}
	return d
}

// DataPath returns the path of a file in the data directory.
func (d *disk) DataPath(name string) string { return path.Join(d.Data, name) }

// fill puts a server's usual files into the data directory.
func (d *disk) fill() {
	for _, dir := range append([]string{"performance_schema", "sys"}, Schemas...) {
		if dir != "information_schema" {
			d.Files[d.DataPath(dir)] = File{Dir: true}
		}
	}
	for name, size := range map[string]int64{
		TablesFile: DataSize, "ib_logfile0": 2 << 30, "galera.cache": gcacheBytes, "aria_log_control": 52, "ib_buffer_pool": 910,
	} {
		d.Files[d.DataPath(name)] = File{Size: size}
	}
	d.Broken = false
}

// EmptyData removes everything in the data directory.
func (n *Node) EmptyData() {
	for name := range n.Disk.Files {
		if strings.HasPrefix(name, n.Disk.Data+"/") {
			delete(n.Disk.Files, name)
		}
	}
	n.Disk.Broken = false
	n.DropRows()
}

// Grastate is the provider's saved state.
type Grastate struct {
	uuid  string
	seqno int64
	Safe  bool
}

// HasSeqno reports whether the server has left its position there.
func (g Grastate) HasSeqno() bool { return g.seqno != -1 }

// WriteGrastate writes grastate.dat.
func (d *disk) WriteGrastate(g Grastate) {
	safe := 0
	if g.Safe {
		safe = 1
	}
	uuid := g.uuid
	if uuid == "" || uuid == NilUUID {
		uuid, g.seqno = NilUUID, -1 // a server does not start on a seqno without a history
	}
	d.write(GrastateFile, fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %d\nsafe_to_bootstrap: %d\n", uuid, g.seqno, safe))
}

func (d *disk) write(name, text string) {
	d.Files[d.DataPath(name)] = File{Text: text, Size: int64(len(text))}
}

func (d *disk) remove(name string) { delete(d.Files, d.DataPath(name)) }

// Has reports whether a file is in the data directory.
func (d *disk) Has(name string) bool {
	_, is := d.Files[d.DataPath(name)]
	return is
}

// ReadGrastate parses grastate.dat as the provider does: without the file, the state is undefined and safe to
// bootstrap.
func (d *disk) ReadGrastate() Grastate {
	g := Grastate{seqno: -1, Safe: true}
	for line := range strings.Lines(d.Files[d.DataPath(GrastateFile)].Text) {
		key, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); key {
		case "uuid":
			if value != NilUUID {
				g.uuid = value
			}
		case "seqno":
			if seqno, err := strconv.ParseInt(value, 10, 64); err == nil {
				g.seqno = seqno
			}
		case "safe_to_bootstrap":
			g.Safe = value != "0"
		}
	}
	return g
}

// saveView persists a Primary view: its members, for pc.recovery, and safe_to_bootstrap if the node is alone.
func (n *Node) saveView(v *view) {
	if n.Arbitrator {
		return
	}
	alone := len(v.Members) == 1
	if n.State == model.StateJoining {
		g := n.Disk.ReadGrastate()
		g.Safe, g.seqno = false, -1
		n.Disk.WriteGrastate(g)
	} else {
		n.Disk.WriteGrastate(Grastate{n.History, -1, alone})
	}
	var b strings.Builder
	b.WriteString("my_uuid: " + n.UUID + "\n#vwbeg\nview_id: 3 " + v.Members[0].UUID + " " + strconv.FormatInt(v.Conf, 10) + "\nbootstrap: 0\n")
	for _, m := range v.Members {
		b.WriteString("member: " + m.UUID + " 0\n")
	}
	b.WriteString("#vwend\n")
	n.Disk.write(gvwstateFile, b.String())
}

// savedView returns the last Primary view from gvwstate.dat, or nil if there is none.
func (d *disk) savedView(known map[string]vote) (conf int64, last []vote) {
	for line := range strings.Lines(d.Files[d.DataPath(gvwstateFile)].Text) {
		fields := strings.Fields(line)
		switch {
		case len(fields) == 4 && fields[0] == "view_id:":
			conf, _ = strconv.ParseInt(fields[3], 10, 64)
		case len(fields) == 3 && fields[0] == "member:":
			if m, ok := known[fields[1]]; ok {
				last = append(last, m)
			}
		}
	}
	return conf, last
}

// saveExitState updates grastate.dat and removes gvwstate.dat. Only a graceful shutdown saves the seqno.
func (n *Node) saveExitState(graceful bool) {
	if n.Arbitrator {
		return
	}
	g := n.Disk.ReadGrastate()
	g.seqno = -1
	if graceful && g.uuid != "" && g.uuid == n.History && !n.blank {
		g.seqno = n.Committed
	}
	n.Disk.WriteGrastate(g)
	n.Disk.remove(gvwstateFile)
}

// OptionList returns what my_print_defaults prints: the variables of the option file, and startup-only options.
func (n *Node) OptionList() [][2]string {
	list := [][2]string{
		{"user", "mysql"},
		{"socket", "/run/mysqld/mysqld.sock"},
		{"pid_file", n.Engine.Profile.Variable("pid_file").Initial(n)},
		{"log_error", n.Log.Path},
		{"port", n.Engine.Profile.Variable("port").Initial(n)},
		{"bind_address", "0.0.0.0"},
	}
	for _, name := range slices.Sorted(maps.Keys(fileVariables)) {
		if v := n.Engine.Profile.Variable(name); v != nil {
			list = append(list, [2]string{name, fileVariables[name](n, v)})
		}
	}
	for i := range list {
		if value, set := n.Disk.options[list[i][0]]; set {
			list[i][1] = value
		}
	}
	return list
}

// peers returns the wsrep_cluster_address that the next start will use.
func (n *Node) peers() string {
	if own, set := n.Disk.options["wsrep_cluster_address"]; set {
		return own
	}
	return ClusterAddress(n)
}

// DiskUsed returns the used disk space in bytes.
func (n *Node) DiskUsed() int64 {
	var sum int64
	for _, f := range n.Disk.Files {
		sum += f.Size
	}
	if j := n.Join; j != nil && j.SST && j.Donor != nil {
		sum += int64(float64(DataSize) * min(float64(n.Engine.Now-j.began)/float64(n.Engine.SST), 1))
	}
	return sum + 9<<30
}

// PID returns the server's process ID, which changes with every start.
func (n *Node) PID() int { return 1200 + n.Index*211 + n.Starts*37 }

// nextIncarnation returns the gcomm UUID after a restart that restored the view: the provider increments the fourth
// group.
func nextIncarnation(uuid string) string {
	groups := strings.Split(uuid, "-")
	number, err := strconv.ParseUint(groups[3], 16, 16)
	if err != nil {
		return uuid
	}
	groups[3] = fmt.Sprintf("%04x", (number+1)&0xffff)
	return strings.Join(groups, "-")
}

const waitPrimary = 30 * time.Second // pc.wait_prim_timeout

// Schemas lists the databases of every server.
var Schemas = []string{"analytics", "information_schema", "inventory", "mysql", "performance_schema", "shop", "sys"}
