package service

import (
	"fmt"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// dataSize returns the size of a node's data. If it was not measured, that is all of the disk that is not free: an upper
// bound, which includes other files and the blocks reserved for root.
func dataSize(r *inventory.Reading) (bytes int64, measured, known bool) {
	switch {
	case r == nil || r.State == nil:
		return 0, false, false
	case r.State.Data.Known() && r.State.Data.Value.Size >= 0:
		return r.State.Data.Value.Size, true, true
	case r.State.Disk.Known():
		return r.State.Disk.Value.Size - r.State.Disk.Value.Free, false, true
	}
	return 0, false, false
}

// FullDisk describes the disk of a node's data if it is full, and otherwise returns "". r may be nil.
func FullDisk(r *inventory.Reading) string {
	if r == nil || r.State == nil || !r.State.Disk.Known() {
		return ""
	}
	if d := r.State.Disk.Value; d.Full() {
		return fmt.Sprintf("%s has %s free of %s", r.State.DataDir.Value.Path, humanize.Bytes(d.Free), humanize.Bytes(d.Size))
	}
	return ""
}

func roomForCopy(c *hostCase) actions.Check {
	const text = "the disk has room for a copy"
	bytes, measured, known := dataSize(c.reading())
	data := &c.state().Data
	if !known || !data.Known() {
		return actions.Unproven(text, "the size of the data is unknown: "+data.Unknown).RefusedAs("size-unknown")
	}
	if fault := data.Value.CopyFault(); fault != "" {
		return actions.Require(false, text, fault).RefusedAs("no-room-for-copy")
	}
	if data.Value.Reusable != "" {
		return actions.Require(true, text, data.Value.Reusable+" is used again")
	}
	bytes += data.Value.ElsewhereSize
	free := data.Value.ParentDisk.Free
	found := fmt.Sprintf("%s free in %s, the data takes %s", humanize.Bytes(free), data.Value.Parent(), sizeText(bytes, measured))
	need := bytes
	if growth := c.growthBySST(); growth > 0 {
		need += growth
		found += ", and the SST brings " + humanize.Bytes(growth) + " more than it replaces"
	}
	if free >= preflight.WithMargin(need) {
		return actions.Require(true, text, found)
	}
	return actions.Require(false, text, found).RefusedAs("no-room-for-copy")
}

// EarlierCopies names those whose removal would make room, the oldest first.
func EarlierCopies(r *inventory.Reading) string {
	sizes := r.State.Data.Value.CopySizes
	all := make([]string, 0, len(sizes))
	for _, dir := range slices.Sorted(maps.Keys(sizes)) {
		age := humanize.Span(r.At.Sub(host.CopiedAt(dir)))
		all = append(all, fmt.Sprintf("%s (%s, %s old)", dir, humanize.Bytes(sizes[dir]), age))
	}
	return "Earlier copies take room: " + humanize.Some(all) + "."
}

// growthBySST returns how many bytes more than now the data takes after the plan's SST, on the disk of the copy.
// The SST frees the room of the data that it replaces. File systems of the same size are taken for the same one.
func (c *hostCase) growthBySST() (bytes int64) {
	state := c.state()
	otherDisk := state.Disk.Known() && state.Disk.Value.Size != state.Data.Value.ParentDisk.Size
	if otherDisk || !c.subject.announcedSST {
		return 0
	}
	own, _, _ := dataSize(c.reading())
	chosen := c.forecast().Donor
	for _, donor := range c.Others((*model.Node).Synced) {
		theirs, measured, _ := dataSize(c.subject.Reading(donor.ID))
		if !measured {
			continue
		}
		if donor.ID == chosen {
			return max(theirs-own, 0)
		}
		bytes = max(bytes, theirs-own)
	}
	return bytes
}

func sizeText(bytes int64, measured bool) string {
	if measured {
		return humanize.Bytes(bytes)
	}
	return "at most " + humanize.Bytes(bytes)
}

// FullDonor returns a member that may become the donor of an order's start although its disk is full, or nil.
func FullDonor(s *model.Snapshot, o actions.HostOrder) *model.Node {
	if MayStart(s, o).Code != "donor-disk-full" {
		return nil
	}
	c := newHostCase(s, newSubject(s, hostRowOf(o.ID), o), nil)
	full := c.Others(func(n *model.Node) bool { return n.Synced() && FullDisk(c.subject.Reading(n.ID)) != "" })
	if len(full) == 0 {
		return nil
	}
	return full[0]
}
