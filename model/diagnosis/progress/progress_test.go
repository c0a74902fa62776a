package progress

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestSizesAloneDoNotShowThatADonorTakesWrites(t *testing.T) {
	s := &model.Snapshot{Nodes: modeltest.Healthy(0)}
	donor, joiner := modeltest.With(s.Nodes[0], "wsrep_sst_method", "rsync"), s.Nodes[1]
	s.Transfers = []model.Transfer{{DonorID: donor.ID, JoinerID: joiner.ID, Joiner: joiner.Name, Kind: model.SST}}
	for _, bySize := range []bool{true, false} {
		joiner.Found.Work = &model.NodeWork{Phase: model.Receiving, BySize: bySize}
		if isLocked(s, donor) != bySize {
			t.Errorf("by size: %t", bySize)
		}
	}
}

func TestALockedDonorIsNamedWhileAnotherMemberTakesWrites(t *testing.T) {
	s := &model.Snapshot{Nodes: modeltest.Healthy(0)}
	donor, joiner := s.Nodes[0], s.Nodes[1]
	s.Transfers = []model.Transfer{{DonorID: donor.ID, JoinerID: joiner.ID, Joiner: joiner.Name, Kind: model.SST}}
	for _, locks := range []bool{true, false} {
		joiner.Found.Work = &model.NodeWork{Phase: model.Receiving, LocksDonor: locks}
		if line := Line(s, 80); strings.Contains(line, donor.Name) != locks {
			t.Errorf("the donor is locked: %t, and the line is %q", locks, line)
		}
	}
}
