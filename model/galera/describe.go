package galera

import (
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// DescribeTrend summarises a trend, such as "empty in 8s"; it returns "" if the trend is unknown.
func DescribeTrend(t model.Trend) string {
	switch {
	case t.Empty.Known && t.Empty.V == 0:
		return "empty"
	case t.Empty.Known && t.Empty.V <= (7*24*time.Hour).Seconds():
		return "empty in " + humanize.Span(time.Duration(math.Ceil(t.Empty.V))*time.Second)
	case t.Hovers:
		return "steady"
	case t.Growth.Known:
		return "growing"
	}
	return ""
}

// DescribeCopying summarises the progress of an SST.
func DescribeCopying(c *model.Copying) string {
	left, known := c.Left()
	if !known {
		return "unknown: servers do not report it, and their hosts did not (host_command)"
	}
	return fmt.Sprintf("%s of about %s, %s a second, about %s left", humanize.Bytes(c.Bytes.V), humanize.Bytes(c.Whole.V), humanize.Bytes(int64(c.Pace.V)), humanize.Roughly(left))
}
