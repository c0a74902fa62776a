package host

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Every start changes the files, and the host's options lead to those of the live server. So a copy is read on a clone,
// by a user who can open nothing else, with only the options that the data needs.

// ShellStep is a line for a person to run as root.
type ShellStep struct{ Line, Why string }

// formatOptions are those without which the data cannot be read.
var formatOptions = []string{
	"aria_block_size", "file_key_management_digest", "file_key_management_encryption_algorithm",
	"file_key_management_use_pbkdf2", "innodb_page_size", "innodb_undo_tablespaces", "lower_case_table_names",
}

// decoders are what a server loads to read compressed and encrypted tables.
type decoders struct {
	providers []string
	// passwordFile has the password of the keys. With hasPassword, an option file has it instead.
	passwordFile string
	hasPassword  bool
}

func decodersOf(options string) (d decoders) {
	eachOption(options, func(name, value string) {
		switch name {
		case "plugin_load", "plugin_load_add":
			for plugin := range strings.SplitSeq(value, ";") {
				if strings.HasPrefix(plugin, "provider_") {
					d.providers = lists.AppendNew(d.providers, model.Printable(plugin, lineLimit))
				}
			}
		case "file_key_management_filekey":
			d.passwordFile, d.hasPassword = "", value != ""
			if file, isFile := strings.CutPrefix(value, "FILE:"); isFile {
				d.passwordFile, d.hasPassword = model.Printable(file, lineLimit), false
			}
		}
	})
	return d
}

// clone is the plan to read one copy. Its commands run in the clone's directory.
type clone struct {
	*State
	facts          *Facts
	copy           string
	fills, options []string
}

// readers are the programs that read a clone.
type readers struct{ server, admin, dump string }

var (
	mariaDBReaders = readers{"mariadbd --no-defaults", "mariadb-admin --no-defaults", "mariadb-dump --no-defaults"}
	// Without an option file, they load no Galera, and none of the settings of SET PERSIST.
	mySQLReaders = readers{
		"mysqld --no-defaults --loose-mysqlx=OFF --skip-log-bin --secure-file-priv=NULL",
		"mysqladmin --no-defaults", "mysqldump --no-defaults --set-gtid-purged=OFF",
	}
)

// HowToRead returns the commands that get rows out of a copy of this stopped server's data. There are none for a
// container, whose host need not have a server.
func (s *State) HowToRead(facts *Facts, copyDir string) []ShellStep {
	if s.Unit.Value.Contained || s.Data.Value.Container != "" {
		return nil
	}
	programs := mySQLReaders
	if s.Flavour == model.FlavourMariaDB {
		programs = mariaDBReaders
	}
	c := &clone{State: s, facts: facts, copy: copyDir}
	c.addPlaces()
	c.addDecoders()
	dir := copyDir + ".clone"
	in := func(commands ...string) string { return "cd " + dir + " && " + strings.Join(commands, " && ") }
	// The clone must not fill the live server's disk.
	hasRoom := fmt.Sprintf("[ $(df --output=avail %s | tail -1) -gt $(($(du -skc %s* | tail -1 | cut -f1) + 500000)) ]",
		path.Dir(dir), copyDir)
	steps := []ShellStep{{
		Why: "To get rows out of the copy, clone it, as root. Never put its files back: the node would join with other rows.",
		Line: fmt.Sprintf("%s && mkdir -m 700 %s && cp -a --reflink=auto %s %[2]s/data || "+
			"echo 'FAILED: too little room, or see above'", hasRoom, dir, copyDir),
	}}
	for _, fill := range c.fills {
		steps = append(steps, ShellStep{Line: in(fill), Why: "Add what the server keeps outside its data directory."})
	}
	server := strings.Join(slices.Concat([]string{
		"runuser -u nobody -- " + programs.server, `--datadir="$PWD/data" --socket=../socket --tmpdir="$PWD"`,
		"--skip-networking --skip-grant-tables --skip-slave-start",
	}, c.options), " ")
	// After a crash, only the binary log knows what was just committing. A first start commits that, and ends.
	if _, logs := s.nextOptions()["log_bin"]; logs && s.Flavour == model.FlavourMariaDB {
		server = "for first in --tc-heuristic-recover=COMMIT ''; do " + server + " $first; done"
	}
	const client = " -S socket"
	return append(steps, ShellStep{
		Why:  "Start a server on the clone. It cannot reach the live one's files, and logs to error.log there.",
		Line: in("chown -hR nobody .", "{ "+server+" >error.log 2>&1 & }"),
	}, ShellStep{
		Why: "Dump the rows that you need. Put in your SCHEMA and TABLE; --where chooses rows.",
		Line: in(programs.admin+client+" --wait=9 ping",
			programs.dump+client+" --no-create-info --skip-triggers --complete-insert --skip-add-locks "+
				"--skip-disable-keys SCHEMA TABLE >>~/kept-rows.sql"),
	}, ShellStep{
		Why: "Stop that server, and remove the clone.",
		// The server still removes files of its own when the client returns, and rm -r fails at one that has vanished.
		Line: in("{ "+programs.admin+client+" shutdown; cd ..; }", "rm -rf "+dir),
	})
}

// addPlaces leads each path of the engines, and each link, into the clone.
func (c *clone) addPlaces() {
	is := c.nextOptions()
	for _, name := range engineDirs {
		if is[name] != "" {
			c.set(name, c.inClone(is[name]))
		}
	}
	if files := is["innodb_data_file_path"]; files != "" {
		var entries []string
		for entry := range strings.SplitSeq(files, ";") {
			if file, size, _ := strings.Cut(entry, ":"); path.IsAbs(file) {
				entries = append(entries, c.inClone(file)+quote.Shell(":"+size))
			} else {
				entries = append(entries, quote.Shell(entry))
			}
		}
		c.set("innodb_data_file_path", strings.Join(entries, `\;`))
		if path.IsAbs(files) && is["innodb_data_home_dir"] == "" {
			c.set("innodb_data_home_dir", "")
		}
	}
	if len(c.Data.Value.Elsewhere) > 0 {
		c.fills = append(c.fills, "cp -a --reflink=auto "+c.copy+ElsewhereSuffix+" elsewhere")
	}
	if len(c.Data.Value.Outside) > 0 {
		c.fills = append(c.fills,
			`find data -type l -lname '/*' -exec sh -c 'ln -sfn "$0$(readlink -f "$1")" "$1"' "$PWD/elsewhere" {} \; && `+
				`find . -type f -name '*.isl' -exec sed -i "s|^/|$PWD/elsewhere/|" {} +`)
	}
}

// inClone returns where the clone has a file of the server, as a word of the shell.
func (c *clone) inClone(file string) string {
	if outside := c.notInside([]string{file}); len(outside) > 0 {
		return `"$PWD"` + quote.Shell("/elsewhere"+outside[0])
	}
	for _, dir := range []string{c.Data.Value.Dir, c.DataDir.Value.Path} {
		if isBelow(file, dir) {
			file = file[len(dir):]
		}
	}
	return `"$PWD"` + quote.Shell(path.Join("/data", path.Clean("/"+file)))
}

func (c *clone) addDecoders() {
	is, d := c.Options.Value.All.Values, c.Options.Value.decoders
	for _, name := range formatOptions {
		if is[name] != "" {
			c.set("loose_"+name, quote.Shell(is[name]))
		}
	}
	plugins := slices.Clone(d.providers)
	if keys := is["file_key_management_filename"]; keys != "" {
		plugins = append(plugins, "file_key_management")
		c.addKeys(keys, d)
	}
	if keyring := keyringOf(c.nextOptions()); keyring != "" {
		c.set("early_plugin_load", "keyring_file.so")
		c.set("keyring_file_data", c.inClone(keyring))
	}
	if len(plugins) > 0 {
		c.set("plugin_load_add", quote.Shell(strings.Join(plugins, ";")))
	}
}

func (c *clone) addKeys(keys string, d decoders) {
	fill := "cp " + quote.Shell(keys) + " keys"
	c.set("file_key_management_filename", `"$PWD/keys"`)
	switch {
	case d.hasPassword:
		fill += " && " + quote.ShellLine(WithDefaults(optionReaders[model.FlavourMariaDB][0], c.facts)) +
			` | sed -n 's/^--[a-z_-]*filekey=//p' | tail -1 >password`
	case d.passwordFile != "":
		fill += " && cp " + quote.Shell(d.passwordFile) + " password"
	}
	if d.hasPassword || d.passwordFile != "" {
		c.set("file_key_management_filekey", `FILE:"$PWD/password"`)
	}
	c.fills = append(c.fills, fill)
}

func (c *clone) set(name, word string) {
	c.options = append(c.options, "--"+strings.ReplaceAll(name, "_", "-")+"="+word)
}
