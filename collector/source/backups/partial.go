package backups

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// transferCommand is how wsrep_sst_mariabackup calls the tool. An SST has a row in the history if an option file says history.
var transferCommand = regexp.MustCompile(`--galera-info --stream=\S+ --target-dir=\S+ --datadir=`)

// whyPartial returns what a backup that its tool calls partial leaves out, or "" if that holds no data. command is its
// tool_command, which has no quotes, and lacks the options from files.
func whyPartial(command string) string {
	if transferCommand.MatchString(command) && strings.Contains(command, "--databases-exclude=lost+found") {
		return "its options are those of a state transfer"
	}
	why := "it is partial: an option file selects or excludes schemas or tables"
	for option := range strings.SplitSeq(" "+command, " -") {
		words := strings.Fields(strings.Replace(option, "=", " ", 1))
		if len(words) == 0 {
			continue
		}
		switch name := strings.TrimPrefix(strings.ReplaceAll(words[0], "_", "-"), "-loose"); {
		case name == "-databases-exclude" && !slices.ContainsFunc(words[1:], mayHoldData):
			why = ""
		case strings.HasPrefix(name, "-databases"), strings.HasPrefix(name, "-tables"), name == "-include":
			return "it is partial: -" + model.Printable(option, 100)
		}
	}
	return why
}

// mayHoldData is false for what file systems put into a data directory, and for the schemas that a server makes by itself.
func mayHoldData(schema string) bool {
	name := strings.TrimPrefix(schema, "#mysql50#")
	return !strings.HasPrefix(name, ".") && !slices.Contains([]string{"lost+found", "information_schema", "performance_schema", "sys"}, name)
}
