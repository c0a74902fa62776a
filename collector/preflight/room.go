package preflight

import (
	"cmp"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/settings"
)

// checkSST fills in the verdict for an SST, checking that it fits on disk.
func (c *analysis) checkSST(v *Verdict) {
	v.Kind = JoinSST
	v.Do = []string{"Start it when a donor can be spared; all data on this node is replaced. --accept-sst approves that."}
	need, what, exact := c.copySize()
	room, known := c.room()
	disk := &c.State.Disk
	switch {
	case need == 0 || !disk.Known():
		v.RoomUnknown, v.Text = true, v.Text+"; whether the copy fits on its disk is unknown"
	case exact && known && need > room, exact && !known && need > disk.Value.Size:
		v.Kind, v.Reason = Fails, ReasonNoRoom
		v.Text = "it needs " + what + ", but its file system has room for " +
			humanize.Bytes(cmp.Or(room, disk.Value.Size)) +
			": the transfer would fail, with the node's own data already gone"
		v.Do = []string{"Make room on the file system of " + c.State.DataDir.Value.Path + " before it starts."}
	case need > max(room, disk.Value.Free):
		v.RoomUnknown = true
		v.Text += "; whether the copy fits is unknown: it needs " + what + ", and " +
			humanize.Bytes(disk.Value.Free) + " are free"
	case known && float64(need) > 0.9*float64(room):
		v.Text += "; that fills more than 90% of the available " + humanize.Bytes(room)
	}
}

// copySize returns the space that an SST takes, or 0 if that is unknown. Unless exact, it is an upper bound.
func (c *analysis) copySize() (bytes int64, what string, exact bool) {
	if c.Size.Known {
		need, more := c.spaceNeeded()
		what = "a full copy of " + humanize.Bytes(c.Size.V) + " and " + humanize.Bytes(need-c.Size.V) + " for " + more
		return need, what, true
	}
	if c.Around == nil {
		return 0, "", false
	}
	for _, d := range c.Around.Donors {
		if d.Size.Known {
			return WithMargin(d.Size.V), "the data of " + d.Name + ", " + humanize.Bytes(d.Size.V) + " and a margin", true
		}
		if used := d.Disk.Value.Size - d.Disk.Value.Free; bytes == 0 && used > 0 {
			bytes, what = WithMargin(used), "the data of "+d.Name+", at most "+humanize.Bytes(used)
		}
	}
	return bytes, what, false
}

// WithMargin adds to the size of a copy the space to keep free: 5% plus 64 MiB.
func WithMargin(bytes int64) int64 { return bytes + bytes/20 + 64<<20 }

const defaultGcache = "128M"

// spaceNeeded returns the space used after an SST: the data plus the node's own files, which more names.
func (c *analysis) spaceNeeded() (bytes int64, more string) {
	redo := settings.ParseSize(c.option("innodb_log_file_size")).Or(0)
	more = "the redo log"
	if c.provider("gcache.dir") == "" && c.provider("gcache.name") == "" {
		redo += settings.ParseSize(cmp.Or(c.provider("gcache.size"), defaultGcache)).Or(0)
		more = "the gcache and the redo log"
	}
	return c.Size.V + redo, more
}

// room returns the space available to an SST: free space plus the data it replaces.
func (c *analysis) room() (int64, bool) {
	if !c.State.Disk.Known() || !c.OwnSize.Known() {
		return 0, false
	}
	return c.State.Disk.Value.Free + c.OwnSize.Value, true
}
