package record

import (
	"errors"
	"fmt"
	"slices"

	"github.com/goccy/go-json" // reads a snapshot in half the time of encoding/json/v2

	"github.com/galeratop/galeratop/model"
)

var errNoSnapshot = errors.New("has a line that is not a snapshot")

// partDecoder turns the lines of one part into whole snapshots. Its errors complete a sentence about the part.
type partDecoder struct {
	nodes   map[string]*carried // by ID
	threads int                 // in all of them

	samplesOnly bool // see Reader
}

// bareLine is a line whose fields hide those of the diagnosis.
type bareLine struct {
	line
	Nodes      []bareNode `json:"nodes"`
	Components skipped    `json:"components"`
	Flow       skipped    `json:"flow"`
	Findings   skipped    `json:"findings"`
	NotSeen    skipped    `json:"not_seen"`
}

type bareNode struct {
	*model.Node
	Found skipped `json:"found"`
}

type skipped struct{}

func (*skipped) UnmarshalJSON([]byte) error { return nil }

func (d *partDecoder) parse(row []byte) (line, error) {
	bare := bareLine{line: line{Snapshot: &model.Snapshot{}}}
	if !d.samplesOnly {
		err := json.Unmarshal(row, &bare.line)
		return bare.line, err
	}
	err := json.Unmarshal(row, &bare)
	for _, n := range bare.Nodes {
		bare.Snapshot.Nodes = append(bare.Snapshot.Nodes, n.Node)
	}
	return bare.line, err
}

// carried is what the next line may leave out of a node's sample.
type carried struct {
	slow    *model.Slow
	threads threadIndex
}

func (d *partDecoder) decode(row []byte) (*model.Snapshot, error) {
	if err := checkLine(row); err != nil {
		return nil, err
	}
	l, err := d.parse(row)
	if err != nil || slices.Contains(l.Nodes, nil) {
		return nil, errNoSnapshot
	}
	if l.Version != model.SnapshotVersion {
		return nil, fmt.Errorf("has snapshots of version %d, and this galeratop reads version %d",
			l.Version, model.SnapshotVersion)
	}
	l.Events = l.New
	hideChangedSecrets(l.Events)
	inLine := 0
	for _, n := range l.Nodes {
		inLine += d.restore(n, l.Same[n.ID])
		if max(len(l.Nodes), len(d.nodes)) > maxNodes {
			return nil, &limitError{maxNodes, "nodes"}
		}
		if max(inLine, d.threads) > maxRows {
			return nil, &limitError{maxRows, "threads in a snapshot"}
		}
	}
	return l.Snapshot, nil
}

// restore gives a node what it has in common with the earlier lines, and returns the number of its threads.
func (d *partDecoder) restore(n *model.Node, same *threadDelta) int {
	if n.Sample == nil {
		return 0
	}
	before := d.nodes[n.ID]
	if before == nil {
		before = &carried{}
		d.nodes[n.ID] = before
	}
	restoreCuts(n.Sample)
	hideSecrets(&n.Sample.Slow)
	restoreUnchanged(&n.Sample.Slow, before.slow)
	list := before.threads.decode(n.Sample.Processes.Rows, same)
	d.threads += len(list) - len(before.threads.list)
	n.Sample.Processes.Rows = list
	*before = carried{&n.Sample.Slow, indexThreads(list)}
	return len(list)
}
