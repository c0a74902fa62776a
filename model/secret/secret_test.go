package secret

import (
	"strings"
	"testing"
)

const mark = "hunter2"

func TestAValueLosesItsSecretInEachSpellingOfItsName(t *testing.T) {
	for name, value := range map[string]string{
		"file_key_management_filekey":              mark,
		"--loose-File-Key-Management-Filek":        mark,
		"plugin-s3-secret":                         mark,
		"ssl_passphrase":                           "pass:" + mark,
		"REPORT_PASSWORD":                          mark,
		"wsrep_sst_auth":                           "sst:" + mark,
		"s3_access_key":                            mark,
		"hashicorp_key_management_token":           mark,
		"authentication_ldap_simple_bind_root_pwd": mark,
		"keyring_hashicorp_secret_id":              mark,
		"encrypt-key":                              mark,
		"inno-backup-opts":                         "--password=" + mark,
		"wsrep_notify_cmd":                         "/usr/bin/notify -p" + mark,
		"feedback_http_proxy":                      "me:a/@" + mark + "@proxy:3128",
		"feedback_url":                             "https://example.com/hook/" + mark,
		"hashicorp_key_management_vault_url":       "https://example.com?token=" + mark,
		"init_connect":                             "SET @password = '" + mark + "'",
	} {
		masked := Value(name, value)
		if strings.Contains(masked, mark) || !IsMasked(masked) || Value(name, masked) != masked {
			t.Errorf("%s became %q, and then %q; want it masked once", name, masked, Value(name, masked))
		}
		if !InArgument(name + "=" + value) {
			t.Errorf("the argument %s passes for one without a secret", name)
		}
		if line := Line("Running: mariadbd --" + name + "=" + value); strings.Contains(line, mark) {
			t.Errorf("a log keeps %q", line)
		}
	}
}

func TestWhatOnlyLooksLikeASecretStays(t *testing.T) {
	for name, value := range map[string]string{
		"ssl_key": "/etc/mysql/key.pem", "socket.ssl_password_file": "/etc/mysql/p", "max_password_errors": "5",
		"disconnect_on_expired_password": "OFF", "wsrep_sst_allowed_methods": "rsync", "innodb_ft_max_token_size": "84",
		"file_key_management_filename": "/etc/mysql/keys", "keyring_file_data": "/var/lib/keys", "secure_auth": "ON",
		"wsrep_notify_cmd": "/usr/bin/notify", "feedback_url": "https://example.com/", "init_connect": "SET NAMES utf8",
		"report_password": "", "thread_bypass": "1", "old_passwords": "OFF", "default_password_lifetime": "0",
	} {
		if got := Value(name, value); got != value {
			t.Errorf("%s became %q; want %q", name, got, value)
		}
	}
}

func TestALineEndsAtItsFirstSecret(t *testing.T) {
	for line, want := range map[string]string{
		"wsrep_sst_x --role 'donor' --auth 'a:b' --socket 'x'": "wsrep_sst_x --role 'donor' --auth …",
		"read ssl_passphrase = pass:x":                         "read ssl_passphrase …",
		"unknown variable 'wsrep_sst_atuh=a:b'":                "unknown variable 'wsrep_sst_atuh=...'",
		"unknown variable 'pool=1G'":                           "unknown variable 'pool=1G'",
		"wsrep_sst_auth is not set, and token=5":               "wsrep_sst_auth is not set, and token=5",
	} {
		if got := Line(line); got != want {
			t.Errorf("%q became %q; want %q", line, got, want)
		}
	}
}

func TestAStoredSentenceEndsAtItsFirstSecret(t *testing.T) {
	const before = "On db1, max_connections is now 5. On db1, ssl_passphrase should be "
	if got := Stored(before + "pass:" + mark + ", but is pass:."); got != before+Hidden {
		t.Errorf("got %q; want it cut before the passphrase", got)
	}
}
