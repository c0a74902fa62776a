package balancer

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// The tags with which galeratop serve ends its answers. HAProxy keeps nothing of a check but its status and its text, so
// they are the protocol between serve and a console, of whatever release.
const (
	ServeTag = "[galeratop]"
	SpareTag = "[galeratop:spare]" // the node is fit, but another one is the writer
)

// readServeTag notes whether a server's check is serve, and takes the tag out of what people read.
func readServeTag(b *model.Backend, row statsRow) {
	answer := row.get("last_chk") + " " + row.get("last_agt")
	b.Spare = strings.Contains(answer, SpareTag) || strings.HasSuffix(b.Why, model.NotTheWriter) // from before the tags
	b.AsksServe = b.Spare || strings.Contains(answer, ServeTag)
	b.Why = strings.NewReplacer(" "+ServeTag, "", " "+SpareTag, "").Replace(b.Why)
}
