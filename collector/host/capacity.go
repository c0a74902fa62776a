package host

import (
	"context"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Capacity holds the facts for the health report that are not available over SQL.
type Capacity struct {
	Memory Part[int64] // bytes
	Disk   Part[Disk]
	SST    Part[SSTEncryption]
	// LogOnly and LogIgnores are binlog_do_db and binlog_ignore_db in the option files.
	LogOnly, LogIgnores string
}

// SSTEncryption holds the encryption options of the SST scripts.
type SSTEncryption struct {
	Mode    string // ssl-mode in upper case; "": not set
	Encrypt bool   // the backup tool's option of that name
	HasCert bool   // a certificate is configured
}

// ReadCapacity reads a host. It changes nothing there.
func ReadCapacity(ctx context.Context, w transport.Transport, name string, facts Facts) Capacity {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	options := r.unprinted()
	return Capacity{
		Memory: r.memory(), Disk: r.disk(r.dataDir(r.options())), SST: r.sstEncryption(),
		LogOnly: options["binlog_do_db"], LogIgnores: options["binlog_ignore_db"],
	}
}

func (r *Reader) memory() Part[int64] {
	text, err := r.run("cat", "/proc/meminfo")
	if err != nil {
		return unknownErr[int64](err)
	}
	if words := strings.Fields(text); len(words) > 1 && words[0] == "MemTotal:" {
		if kb := model.ParseNum(words[1]).V; kb > 0 && kb < 1<<50 {
			return known(kb << 10)
		}
	}
	return unknown[int64]("/proc/meminfo has no MemTotal")
}

func (r *Reader) sstEncryption() Part[SSTEncryption] {
	server := "mysqld"
	if r.facts.Flavour == model.FlavourMariaDB {
		server = "--mysqld" // all groups that the server reads
	}
	argv := []string{"my_print_defaults", "{defaults}", server, "sst", "xtrabackup", "mariabackup"}
	text, err := r.run(WithDefaults(argv, &r.facts)...)
	if err != nil {
		return unknownErr[SSTEncryption](err)
	}
	var e SSTEncryption
	eachOption(text, func(name, value string) {
		switch name {
		case "ssl_mode":
			e.Mode = strings.ToUpper(model.Printable(value, 32))
		case "encrypt":
			e.Encrypt = value != "0"
		case "tcert", "ssl_cert", "ssl_server_cert":
			e.HasCert = e.HasCert || value != ""
		}
	})
	return known(e)
}
