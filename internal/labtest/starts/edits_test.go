package starts

import (
	"errors"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// nodeFiles is what a start reads. The texts may hold {donor}, {self}, {dir} and {data}.
type nodeFiles struct {
	node, donor *cluster.Node
	options     string
	provider    string // the value of wsrep_provider_options, which options refers to as {provider}
	state       string
	afterwards  []func(dataDir string) error
}

var providerLine = regexp.MustCompile(`(?m)^wsrep_provider_options="(.*)"$`)

func goodFiles(n, donor *cluster.Node) (*nodeFiles, error) {
	if err := n.WriteConfig(); err != nil {
		return nil, err
	}
	options, errOptions := os.ReadFile(n.DefaultsFile)
	state, errState := os.ReadFile(n.DataDir + "/grastate.dat")
	if err := errors.Join(errOptions, errState); err != nil {
		return nil, err
	}
	f := &nodeFiles{node: n, donor: donor, state: string(state)}
	f.provider = providerLine.FindStringSubmatch(string(options))[1]
	f.options = providerLine.ReplaceAllString(string(options), `wsrep_provider_options="{provider}"`)
	f.add("wsrep_cluster_address=gcomm://{donor},{self}")
	return f, nil
}

// add appends a line to the server's group, where it overrides the earlier ones.
func (f *nodeFiles) add(line string) {
	f.options = strings.Replace(f.options, "[sst]", line+"\n[sst]", 1)
}

func (f *nodeFiles) write() error {
	donor, _, _ := net.SplitHostPort(f.donor.Address)
	self, _, _ := net.SplitHostPort(f.node.Address)
	fill := strings.NewReplacer("{donor}", donor, "{self}", self, "{dir}", filepath.Dir(f.node.DataDir), "{data}", f.node.DataDir)
	options := fill.Replace(strings.ReplaceAll(f.options, "{provider}", f.provider))
	err := errors.Join(
		os.WriteFile(f.node.DefaultsFile, []byte(options), 0o600),
		os.WriteFile(f.node.DataDir+"/grastate.dat", []byte(f.state), 0o600))
	for _, do := range f.afterwards {
		err = errors.Join(err, do(f.node.DataDir))
	}
	return err
}

// edit is one thing that is done to the files. It does not say what will come of it: the server does.
type edit struct {
	name   string
	blames string // what a refusal must name
	apply  func(*nodeFiles)
}

func optionName(text string) string {
	name, _, _ := strings.Cut(text, "=")
	return strings.TrimSpace(name)
}

func lineEdit(line string) edit {
	return edit{line, optionName(line), func(f *nodeFiles) { f.add(line) }}
}

func providerEdit(text string) edit {
	return edit{"provider " + text, optionName(text), func(f *nodeFiles) { f.provider += ";" + text }}
}

func addressEdit(address string) edit { return impatient(lineEdit("wsrep_cluster_address=" + address)) }

// impatient shortens the 30 s for which a server looks for its group, for an edit that may hide the group.
func impatient(e edit) edit {
	return edit{e.name, e.blames, func(f *nodeFiles) {
		f.provider += ";pc.wait_prim_timeout=PT8S"
		e.apply(f)
	}}
}

func textEdit(name, blames, old, replacement string) edit {
	return edit{name, blames, func(f *nodeFiles) { f.options = strings.ReplaceAll(f.options, old, replacement) }}
}

func stateEdit(pattern, replacement string) edit {
	name := strings.NewReplacer("\n", `\n`, "\r", `\r`).Replace("grastate " + pattern + " -> " + replacement)
	return edit{name, "", func(f *nodeFiles) { f.state = regexp.MustCompile(pattern).ReplaceAllString(f.state, replacement) }}
}

func fileEdit(name, blames string, do func(dataDir string) error) edit {
	return edit{name, blames, func(f *nodeFiles) { f.afterwards = append(f.afterwards, do) }}
}

// lockedEdit takes a file from the server's user, as a copy made by root does.
func lockedEdit(file string) edit {
	return fileEdit("locked "+file, file, func(dir string) error {
		if err := os.Chmod(filepath.Join(dir, file), 0o400); !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return nil
	})
}

func together(blames string, edits ...edit) edit {
	return edit{(&editedStart{edits: edits}).name(), blames, func(f *nodeFiles) {
		for _, e := range edits {
			e.apply(f)
		}
	}}
}

func editsOf(one func(string) edit, texts ...string) []edit {
	edits := make([]edit, len(texts))
	for i, text := range texts {
		edits[i] = one(text)
	}
	return edits
}

// misspell drops, doubles or swaps a letter.
func misspell(r *rand.Rand, word string) string {
	i := 1 + r.IntN(len(word)-3)
	return []string{word[:i] + word[i+1:], word[:i+1] + word[i:], word[:i] + word[i+1:i+2] + word[i:i+1] + word[i+2:]}[r.IntN(3)]
}

func providerEdits(r *rand.Rand) []edit {
	texts := []string{
		"gcache.size=1GB", "gcache.size=32M,gcs.fc_limit=64", "gcache.size=32M gcs.fc_limit=64", "gcache.size = 24M ; ", "gcache.size=",
		"gcache.size=900T", "gcache.recover", "GCACHE.SIZE=32M", "gcs.fc_factor=1.5", "gcs.fc_factor=0,8", "gcs.fc_master_slave=yes",
		"evs.suspect_timeout=PT30S", "evs.inactive_timeout=PT1S", "evs.send_window=1", "evs.user_send_window=512",
		"evs.send_window=512;evs.user_send_window=256", "gmcast.segment=256", "gmcast.segment=2", "pc.weight=-1", "repl.commit_order=7",
		"gmcast.listen_addr={self}:4567", "gmcast.listen_addr=tcp://{self}:4567/", "gmcast.listen_addr=tcp://{self}:port",
		"gcache.dir={dir}/nowhere", "gcache.dir={dir}/tmp", "gcache.name={dir}/nowhere/cache", "gcache.name=other.cache",
		"socket.ssl_key={dir}/no.pem;socket.ssl_cert={dir}/no.pem", "socket.ssl_cert={dir}/my.cnf;socket.ssl_key={dir}/my.cnf",
		"socket.ssl=yes", "socket.ssl=no;socket.ssl_key={dir}/no.pem;socket.ssl_cert={dir}/no.pem", "socket.checksum=9",
	}
	for range 5 {
		texts = append(texts,
			program.OneOf(r, "gcache.size", "gcache.page_size", "gcache.keep_pages_size", "repl.max_ws_size",
				"gcs.recv_q_hard_limit")+"="+
				program.OneOf(r, "32M", "32m", "32MB", "32 M", "0.5G", "33554432", "32Mi", "'32M'", "${size}"),
			program.OneOf(r, "gmcast.peer_timeout", "gmcast.time_wait", "evs.delayed_keep_period", "pc.linger",
				"repl.causal_read_timeout")+"="+
				program.OneOf(r, "PT5S", "PT5.5S", "5s", "5", "PT5", "pt5s", "P5S", "PT1M"),
			program.OneOf(r, "cert.log_conflicts", "gcache.recover", "pc.recovery", "pc.checksum", "gcs.sync_donor")+"="+
				program.OneOf(r, "yes", "ON", "True", "0", "enabled", "y", ""),
			misspell(r, program.OneOf(r, "gcache.page_size", "gcs.fc_limit", "gmcast.segment", "evs.send_window"))+"=64")
	}
	return editsOf(providerEdit, texts...)
}

func serverEdits(r *rand.Rand) []edit {
	lines := []string{
		"binlog_format=STATEMENT", "binlog_format=row", "binlog-format=MIXED", "loose_pxc_strict_mode=ENFORCING", "pxc_strict_mode=ENFORCING",
		"loose-no-such-thing=1", "wsrep_slave_threads=four", "wsrep-slave-threads = 4 # one for each core", "max_connections=",
		"innodb_buffer_pool_size=32MB", "innodb_flush_method=DIRECT", "innodb_autoinc_lock_mode=1", "innodb_file_format=Barracuda",
		"query_cache_size=0", "sql_mode=STRICT", "default_storage_engine=innodb", "default_storage_engine=InnoBD", "skip-innodb",
		"wsrep_sst_method=", "wsrep_sst_method=RSYNC", `wsrep_sst_method="rsync"`, "wsrep_sst_method=xtrabackup-v2", "wsrep_sst_method=rsync;",
		"wsrep_provider=/usr/lib64/galera-9/libgalera_smm.so", "wsrep_provider={dir}/my.cnf", "wsrep_provider=none", "wsrep_on=OFF",
		"wsrep_node_name=db1", "wsrep_sst_donor={donor}", "wsrep_sst_donor=db1", "wsrep_sst_donor=db99,",
		"tmpdir={dir}/nowhere", "log_bin={dir}/nowhere/bin", "log_bin=bin", "pid_file={dir}/nowhere/pid", "init_file={dir}/no.sql",
		"ssl_cert={dir}/no.pem", "ssl_ca={dir}/no.pem", "innodb_log_group_home_dir={dir}/nowhere", "aria_log_dir_path={dir}/nowhere",
		"datadir={dir}/nowhere", "datadir={data}/", "slow_query_log_file={dir}/nowhere/slow.log", "default_time_zone=+00:00",
		"plugin_load_add=no_such_plugin", "wsrep_data_home_dir={dir}/nowhere",
	}
	for range 3 {
		lines = append(lines,
			"wsrep_sst_method="+misspell(r, program.OneOf(r, "mariabackup", "rsync")),
			misspell(r, program.OneOf(r, "wsrep_slave_threads", "innodb_autoinc_lock_mode", "max_connections"))+"=2")
	}
	return append(editsOf(lineEdit, lines...), impatient(lineEdit("wsrep_cluster_name=other")))
}

func addressEdits() []edit {
	return editsOf(addressEdit,
		"gcomm://{donor}:13306,{self}:13306", "gcomm://{donor}:4444", "gcomm://{donor}:4567", "gcomm://{donor}:port", `"gcomm://{donor},{self}`,
		`gcomm://{self},{donor}"`, `'gcomm://{donor}'`, "gcomm://{donor}, {self}", "gcomm://{self}, {donor}", "gcomm://{donor},",
		"gcomm://{donor},,{self}", "gcomm://{donor};{self}", "gcomm://{donor} {self}", "gcomm:/{donor}", "{donor},{self}", "GCOMM://{donor}",
		"gcomm://['{donor}', '{self}']", "gcomm://{donor}/", "gcomm://{donor}?pc.wait_prim=yes", "gcomm://{self}", "gcomm://,{donor}",
		"gcomm://{donor}:13306,{donor}", "gcomm://{donor},{self}:99999", "")
}

func layoutEdits() []edit {
	return []edit{
		{name: "nothing", apply: func(*nodeFiles) {}},
		textEdit("CRLF", "", "\n", "\r\n"),
		textEdit("[galera]", "", "wsrep_on=", "[galera]\nwsrep_on="),
		textEdit("dashes", "", "wsrep_cluster_", "wsrep-cluster-"),
		textEdit("no quotes", "", `"{provider}"`, "{provider}"),
		textEdit("no closing quote", "wsrep_provider_options", `{provider}"`, "{provider}"),
		textEdit("no opening quote", "wsrep_provider_options", `"{provider}`, "{provider}"),
		textEdit("curly quotes", "wsrep_provider_options", `"{provider}"`, "“{provider}”"),
		textEdit("no group", "group", "[mariadbd]\n", ""),
	}
}

func dataEdits() []edit {
	const flag = `safe_to_bootstrap: 0\n`
	wipe := fileEdit("no data", "", func(dir string) error {
		entries, err := os.ReadDir(dir)
		for _, e := range entries {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
		return err
	})
	bootstrap := addressEdit("gcomm://")
	edits := []edit{
		stateEdit(`^`, "\ufeff"), stateEdit(`# GALERA.*\n`, ""), stateEdit(`\n`, "\r\n"), stateEdit(`seqno: +`, "seqno:"),
		stateEdit(`(seqno:.*)`, "$1 # checked"), stateEdit(`(seqno:.*)`, "${1}x"), stateEdit(`uuid: +.`, "uuid: "), stateEdit(`(?s).*`, ""),
		stateEdit(`(?m)^`, "  "), stateEdit(`(seqno: +)`, "${1}9999"),
		lockedEdit("grastate.dat"), lockedEdit("galera.cache"), lockedEdit("ibdata1"), lockedEdit("aria_log_control"),
		together("", wipe, lineEdit("wsrep_node_name=db1")),
		together("", lineEdit("wsrep_node_name=db1"), stateEdit(`(?s).*`, ""), bootstrap),
		together("wsrep_sst_donor=db1", wipe, lineEdit("wsrep_sst_donor={donor}")),
		together("wsrep_sst_donor", wipe, lineEdit("wsrep_sst_donor=db98,db99")),
		together("", wipe, lineEdit("wsrep_sst_donor=db99,db1")),
	}
	for _, form := range []string{
		"safe_to_bootstrap: 0\n", "safe_to_bootstrap:0\n", "safe_to_bootstrap:1\n", "safe_to_bootstrap: 0", "safe_to_bootstrap: true\n",
		"safe_to_bootstrap: 0 # 1\n", "safe_to_bootstrap = 0\n", "#safe_to_bootstrap: 0\n", "safe_to_bootstrap: 2\n", "safe_to_bootstrap:\n",
		"safe_to_bootstrap: 1\nsafe_to_bootstrap: 0\n",
	} {
		edits = append(edits, together("safe_to_bootstrap", stateEdit(flag, form), bootstrap))
	}
	return edits
}

// drawStarts returns count cases, a fifth of them with two edits; or, given a pattern, one for each edit that it matches.
func drawStarts(seed uint64, count int, only string) []*editedStart {
	r := rand.New(rand.NewPCG(seed, 0))
	var starts []*editedStart
	for only != "" || len(starts) < count {
		all := slices.Concat(providerEdits(r), serverEdits(r), addressEdits(), layoutEdits(), dataEdits())
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		for _, e := range all {
			s := &editedStart{edits: []edit{e}}
			if only == "" && r.IntN(5) == 0 {
				s.edits = append(s.edits, program.OneOf(r, all...))
			}
			if regexp.MustCompile(only).MatchString(e.name) {
				starts = append(starts, s)
			}
		}
		if only != "" {
			return starts
		}
	}
	return starts[:count]
}
