package preflight

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

func usesRsync(method string) bool { return method == "rsync" || method == "rsync_wan" }

func streams(method string) bool { return method == "mariabackup" || method == "xtrabackup-v2" }

// scripted reports whether it is known what the script of an SST method needs.
func scripted(method string) bool { return usesRsync(method) || streams(method) }

// ofScript marks lacks of the SST script. MariaDB runs it on both sides for an IST too, to tell the joiner that no copy
// follows; of the other servers that is not known.
func (c *analysis) ofScript(all []lack) []lack {
	for i := range all {
		all[i].sstOnly = all[i].sstOnly || c.Around.Build.Flavour != model.FlavourMariaDB
	}
	return all
}

func (c *analysis) ownTransferLacks() []lack {
	method, own := c.option("wsrep_sst_method"), &c.Around.Transfer
	var out []lack
	if disk := c.State.Disk; disk.Known() && disk.Value.Full() {
		out = append(out, lack{
			reason: "disk-full", weight: doubtful, atStart: true, do: "Make room there first.",
			text: "the disk of its data directory, " + c.State.DataDir.Value.Path + ", is full",
		})
	}
	switch {
	case !scripted(method):
		return append(out, notChecked("what the SST method "+method+" needs", "its script is not known"))
	case !own.Known():
		return append(out, notChecked("its programs and options for a state transfer", own.Unknown))
	}
	missing := programLacks("this host", &own.Value, c.programs(&own.Value, "decompressor"))
	return slices.Concat(out, c.ofScript(missing), c.encryptionLacks(c.ownEnd()))
}

// programs returns what the script runs on one side, each with its alternatives. filter is that side's option.
func (c *analysis) programs(t *host.Transfer, filter string) [][]string {
	method, mariadb := c.option("wsrep_sst_method"), c.Around.Build.Flavour == model.FlavourMariaDB
	out := [][]string{{"wsrep_sst_" + method}}
	if mariadb && filter == "decompressor" {
		out = append(out, []string{"ss", "lsof", "sockstat", "selinuxenabled"}) // the joiner waits for its port with one of them
	}
	if usesRsync(method) {
		return append(out, []string{"rsync"})
	}
	if method == "mariabackup" {
		out = append(out, []string{"mariadb-backup", "mariabackup"})
	}
	if t.Options["transferfmt"] == "nc" {
		out = append(out, []string{"nc"})
	} else {
		out = append(out, []string{"socat"})
	}
	if words := strings.Fields(t.Options[filter]); len(words) > 0 && !strings.ContainsAny(words[0], `=$'"({`) {
		if dir, name := path.Split(words[0]); dir == "" || slices.Contains(host.ProgramDirs, path.Clean(dir)) {
			out = append(out, []string{name})
		}
	}
	return out
}

// encrypts reports whether the options ask for an encrypted transfer.
func encrypts(t *host.Transfer) bool {
	mode := t.Options["ssl_mode"]
	return mode != "" && !strings.EqualFold(mode, "DISABLED")
}

func programLacks(where string, t *host.Transfer, needed [][]string) []lack {
	if !t.Programs.Known() {
		return []lack{notChecked("the programs for a state transfer on "+where, t.Programs.Unknown)}
	}
	var missing []string
	for _, choice := range needed {
		if !slices.ContainsFunc(choice, func(name string) bool { return slices.Contains(t.Programs.Value, name) }) {
			missing = append(missing, choice[0])
		}
	}
	if missing == nil {
		return nil
	}
	return []lack{{
		reason: "program-missing", weight: fatal, do: "Install " + humanize.And(missing) + " on " + where + ".",
		text: "the state transfer needs " + humanize.And(missing) + ", which " + where + " does not have",
	}}
}

// compressors are programs whose output no archiver reads as it is. Some of them read each other's.
var compressors = []string{"gzip", "pigz", "gunzip", "unpigz", "zstd", "pzstd", "unzstd", "lz4", "lzop", "xz", "bzip2", "pbzip2", "lbzip2"}

// compressorOf returns the program of a compressor or decompressor, if it is a known one on its own.
func compressorOf(command string) string {
	words := strings.Fields(command)
	if len(words) == 0 || strings.Contains(command, "|") || !slices.Contains(compressors, path.Base(words[0])) {
		return ""
	}
	return path.Base(words[0])
}

// passesPlain reports whether a decompressor is forced, so that it copies what is not compressed.
func passesPlain(command string) bool {
	return slices.ContainsFunc(strings.Fields(command), func(word string) bool {
		return strings.HasPrefix(word, "-") && strings.Contains(word, "f") || word == "--pass-through"
	})
}

// streamLacks compares what the donor sends with what the joiner expects.
func streamLacks(donor string, sends, expects *host.Transfer) []lack {
	differs := func(w weight, text string) []lack {
		return []lack{{reason: "sst-options-differ", weight: w, text: text, do: "Give [sst] the same options on all members."}}
	}
	packs, unpacks := sends.Options["compressor"], expects.Options["decompressor"]
	sealed := func(t *host.Transfer) bool { return cmp.Or(t.Options["encrypt"], "0") != "0" || encrypts(t) }
	switch {
	case (sends.Options["streamfmt"] == "tar") != (expects.Options["streamfmt"] == "tar"):
		return differs(fatal, "streamfmt in [sst] is tar on only one of "+donor+" and this node")
	case compressorOf(packs) != "" && unpacks == "":
		return differs(fatal, donor+" compresses a state transfer with "+compressorOf(packs)+", but this node has no decompressor in [sst]")
	case packs == "" && compressorOf(unpacks) != "" && !passesPlain(unpacks):
		return differs(fatal, "it decompresses a state transfer with "+compressorOf(unpacks)+", but "+donor+" has no compressor in [sst]")
	case sealed(sends) != sealed(expects):
		return differs(doubtful, "only one of "+donor+" and this node asks for an encrypted state transfer (encrypt, ssl-mode)")
	case packs+unpacks != "" && (compressorOf(packs) == "" || compressorOf(packs) != compressorOf(unpacks)):
		return []lack{notChecked("whether its decompressor reads what "+donor+" sends", "they are different programs")}
	}
	return nil
}
