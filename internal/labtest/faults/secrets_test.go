//go:build linux

package faults

import (
	"compress/gzip"
	"encoding/base64"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

const mark = "s3cr3tmark"

// marked are the settings that can hold a credential. A server ignores those that it does not have.
var marked = map[string]string{
	"file_key_management_filekey":        mark,
	"report_password":                    mark,
	"wsrep_sst_auth":                     "sst:" + mark,
	"wsrep_notify_cmd":                   "/bin/true --password=" + mark,
	"ssl_passphrase":                     "pass:" + mark,
	"init_connect":                       `"SET @password = '` + mark + `'"`,
	"init_slave":                         `"SET @password = '` + mark + `'"`,
	"feedback_url":                       "http://me:" + mark + "@127.0.0.1:1/" + mark,
	"feedback_http_proxy":                "me:" + mark + "@127.0.0.1:1",
	"s3_access_key":                      mark,
	"s3_secret_key":                      mark,
	"hashicorp_key_management_token":     mark,
	"hashicorp_key_management_vault_url": "http://127.0.0.1:1/v1/" + mark,
}

// Of the variables with text whose names are suspect, these hold a path, a method or a list of networks.
var (
	suspect  = regexp.MustCompile(`pass|pwd|key|secret|token|auth|cred|url|cmd|command|proxy|init_|user`)
	harmless = []string{
		"external_user", "feedback_user_info", "file_key_management_filename", "init_file", "proxy_protocol_networks",
		"have_rtree_keys", "innodb_ft_user_stopword_table", "proxy_user", "redirect_url", "report_user",
		"server_audit_excl_users", "server_audit_incl_users", "ssl_key", "wsrep_ssl_key",
		"wsrep_provider_repl_key_format", "wsrep_provider_socket_ssl_key", "wsrep_provider_socket_ssl_password_file",
	}
)

// encryptedKeys is a file with one key, after openssl enc -aes-256-cbc -md sha1 with the mark as its password.
const encryptedKeys = "U2FsdGVkX19iKGT/zjgDDW+1G+0+NU0Z7ewQU+1kIuRwACypnRlzvL1HVqjb9ExG5NyY4Rvb0wK7nonsdVlxQA=="

func startWithMarkedSettings(t *testing.T) *cluster.Cluster {
	encrypted, err := base64.StdEncoding.DecodeString(encryptedKeys)
	must(t, err)
	keys := program.File(t, "keys", string(encrypted))
	for dir := filepath.Dir(keys); dir != os.TempDir(); dir = filepath.Dir(dir) {
		must(t, os.Chmod(dir, 0o755)) // the server has a user of its own
	}
	must(t, os.Chmod(keys, 0o644))
	options := []cluster.Option{
		cluster.WithOption("plugin_load_add", `"file_key_management;server_audit;sql_errlog;auth_pam;auth_ed25519;`+
			`simple_password_check;password_reuse_check;ha_federatedx;query_response_time;wsrep_info;disks"`),
		cluster.WithOption("loose-simple_password_check", "OFF"), cluster.WithOption("loose-password_reuse_check", "OFF"),
		cluster.WithOption("file_key_management_filename", keys),
	}
	for name, value := range marked {
		options = append(options, cluster.WithOption("loose-"+name, value))
	}
	return cluster.Start(t, 2, options...)
}

func TestMarkedSettingsReachNoOutputOrFile(t *testing.T) {
	tier.Gate(t, tier.On118)
	c := startWithMarkedSettings(t)
	rows, err := c.Node(1).DB().QueryContext(t.Context(), `SELECT LOWER(variable_name), IFNULL(global_value, '')
		FROM information_schema.system_variables WHERE variable_type = 'VARCHAR'`)
	must(t, err)
	defer func() { must(t, rows.Close()) }()
	shown := 0
	for rows.Next() {
		var name, value string
		must(t, rows.Scan(&name, &value))
		shown += strings.Count(value, mark)
		if suspect.MatchString(name) && marked[name] == "" && !slices.Contains(harmless, name) {
			t.Errorf("nobody has decided whether %s can hold a credential", name)
		}
	}
	if must(t, rows.Err()); shown == 0 {
		t.Fatal("the server shows no mark")
	}

	home, all := t.TempDir(), ""
	search := func(where, text string) {
		all += text
		if at := strings.Index(text, mark); at >= 0 {
			t.Errorf("%s: %s", where, text[max(at-200, 0):at+len(mark)])
		}
	}
	config := labtest.Config(t, c, "host_command = []\n[clusters.shop.service]\ndefaults_file = \""+
		c.Node(1).DefaultsFile+"\"\n")
	common := []string{"--no-defaults", "--config", config, "-ulab", "-plab", "shop"}
	recorder := program.OnScreen(t, program.Process(t, home,
		append([]string{"record", "--full", "-o", home + "/r.gtr"}, common...)...))
	for _, command := range []string{
		"check --details", "check --format json", "report --format json", "logs", "doctor --details", "rolling --dry-run",
		"bundle -o " + home + "/masked.tar.gz", "bundle --plain -o " + home + "/plain.tar.gz",
	} {
		out, _ := program.Process(t, home, append(strings.Fields(command), common...)...).CombinedOutput()
		if strings.Contains(string(out), "unknown flag") {
			t.Errorf("%s: %s", command, out)
		}
		search(command, string(out))
	}
	must(t, recorder.Cmd.Process.Signal(os.Interrupt))
	recorder.Exit()
	must(t, filepath.WalkDir(home, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".gz" {
			search(path, gunzipped(t, path))
		}
		search(path, unpacked(t, path))
		return err
	}))
	if !strings.Contains(all, "file_key_management_filekey") {
		t.Error("no output has the variables")
	}
}

func gunzipped(t *testing.T, path string) string {
	file, err := os.Open(path)
	must(t, err)
	defer func() { must(t, file.Close()) }()
	r, err := gzip.NewReader(file)
	must(t, err)
	data, err := io.ReadAll(r)
	must(t, err)
	return string(data)
}
