package backup

import (
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Reach is whether binary logs have all writes since the last backup.
type Reach int

// The answers.
const (
	ReachUnknown Reach = iota
	Reaches
	LogsOff
	LogsPartial
	LogsPurged
)

const onlyItself = ": no point in time after that backup can be restored from them"

var reachWords = map[Reach]string{
	ReachUnknown: "It is unknown whether binary logs reach back to that backup",
	Reaches:      "Binary logs reach back to that backup, by their file names: a later point in time can be restored",
	LogsOff:      "Binary logs are off on its node" + onlyItself,
	LogsPartial:  "The binary logs of its node lack the writes of other nodes (log_slave_updates is OFF)" + onlyItself,
	LogsPurged:   "The binary logs of its node begin too late" + onlyItself,
}

// LogsReach judges the logs of the last backup's node, since a position means nothing on another. If the node is unknown,
// all members must give the same answer.
func LogsReach(s *model.Snapshot) Reach {
	last := s.Backups.Last
	var answers []Reach
	for _, n := range s.Members().Nodes {
		if last.Node == "" || last.Node == n.ID {
			answers = append(answers, reachOn(n, last.BinaryLog))
		}
	}
	if len(slices.Compact(answers)) != 1 {
		return ReachUnknown
	}
	return answers[0]
}

func reachOn(n *model.Node, file string) Reach {
	if !n.Up() {
		return ReachUnknown
	}
	logs := n.Sample.Slow.BinaryLogs
	logsOthers := n.LogsApplied()
	series := func(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }
	switch {
	case model.ParseFlag(n.Setting("log_bin")) == model.Off:
		return LogsOff
	case logsOthers == model.Off && !n.WithoutGalera():
		return LogsPartial
	case logs == nil, file == "", series(file) != series(logs.Oldest), humanize.CompareNatural(file, logs.Newest) > 0:
		return ReachUnknown
	case humanize.CompareNatural(file, logs.Oldest) < 0:
		return LogsPurged
	}
	return Reaches
}
