package galera

import (
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// DescribeTrend summarises a trend, such as "empty in 8s"; it returns "" if the trend is unknown.
func DescribeTrend(t model.Trend) string {
	switch {
	case t.Empty.Known && t.Empty.V == 0:
		return "empty"
	case t.Empty.Known && t.Empty.V <= (7*24*time.Hour).Seconds():
		return "empty in " + phrase.Span(time.Duration(math.Ceil(t.Empty.V))*time.Second)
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
	return fmt.Sprintf("%s of about %s, %s a second, about %s left", phrase.Bytes(c.Bytes.V), phrase.Bytes(c.Whole.V), phrase.Bytes(int64(c.Pace.V)), phrase.Roughly(left))
}
