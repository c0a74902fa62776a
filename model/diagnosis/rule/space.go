package rule

import (
	"path"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
)

// This file says what fills a node's volume, and how to get the room back.

// TraceSpace returns evidence and advice about the files that take the room. largest is as in model.ResourceLimit. If
// it is empty, the host has shown nothing, and each log that is on comes into question.
func TraceSpace(n *model.Node, largest string) (evidence []model.Evidence, do []string) {
	if largest != "" {
		evidence = append(evidence, Reported(n, "largest there", largest))
	}
	first, _, _ := strings.Cut(largest, " ")
	for _, log := range headroom.QueryLogs(n) {
		cure := "Empty " + log.File + " on " + n.Name + " with truncate -s 0"
		switch {
		case largest == "":
			cure = "If " + log.File + " on " + n.Name + " is large, empty it with truncate -s 0"
		case !strings.Contains(", "+largest, ", "+path.Base(log.File)+" "):
			continue
		}
		evidence = append(evidence, Reported(n, log.Switch, "ON, and written to "+log.File))
		do = append(do, cure+"; removing an open file frees nothing. "+
			"Then switch the log off with SET GLOBAL "+log.Switch+" = OFF, and in the option files.")
	}
	// The server of a node that is down cannot say which log this is. It needs tc.log for its recovery.
	isLog := path.Ext(first) == ".log" || path.Ext(first) == ".err"
	if do == nil && isLog && first != "tc.log" {
		do = []string{"If " + first + " is the general, slow or error log of " + n.Name +
			", empty it with truncate -s 0, and stop what writes so much to it."}
	}
	return evidence, do
}

// MayHaveBinaryLogs reports whether there is anything for PURGE BINARY LOGS to remove, as far as is known.
func MayHaveBinaryLogs(n *model.Node) bool { return model.ParseFlag(n.Setting("log_bin")) != model.Off }
