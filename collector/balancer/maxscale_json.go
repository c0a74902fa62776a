package balancer

import (
	"encoding/json"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// resource is a server, service, monitor or user of MaxScale's; each has only some of the fields.
type resource struct {
	ID         string
	Attributes struct {
		State, Router, Module, Account scalar
		StateDetails                   scalar `json:"state_details"`
		Statistics                     struct{ Connections scalar }
		Parameters                     struct {
			Address, Port, Rank, Priority scalar
			RouterOptions                 scalar `json:"router_options"`
			MasterAcceptReads             scalar `json:"master_accept_reads"`
			MasterReconnection            scalar `json:"master_reconnection"`
			DisableMasterFailback         scalar `json:"disable_master_failback"`
			UsePriority                   scalar `json:"use_priority"`
		}
	}
	Relationships struct{ Servers, Monitors, Services relationship }
}

type relationship struct{ Data []struct{ ID string } }

// scalar is a value as printable text; "" for null. Releases differ in which values are strings, numbers and booleans.
type scalar string

func (s *scalar) UnmarshalJSON(value []byte) error {
	var text string
	if json.Unmarshal(value, &text) != nil {
		text = string(value)
	}
	*s = scalar(model.Printable(text, 255))
	return nil
}

func (s scalar) num() model.Num { return model.ParseNum(string(s)) }
func (s scalar) on() bool       { return s.has("true") || s.has("yes") || s.has("on") || s == "1" }

// has reports whether a list with commas has the item.
func (s scalar) has(item string) bool {
	for listed := range strings.SplitSeq(string(s), ",") {
		if strings.EqualFold(strings.TrimSpace(listed), item) {
			return true
		}
	}
	return false
}

func parseResources(body []byte) ([]resource, error) {
	// Each resource takes more memory than its shortest JSON, so they are counted before they are built.
	const most = 5000
	var count struct{ Data []struct{} }
	var all struct{ Data []resource }
	if json.Unmarshal(body, &count) != nil || count.Data == nil || len(count.Data) > most || json.Unmarshal(body, &all) != nil {
		return nil, refusal("its answer is not MaxScale's: the address must be that of the REST API (port 8989)")
	}
	return all.Data, nil
}

func idsOf(resources []resource) []string {
	ids := make([]string, len(resources))
	for i := range resources {
		ids[i] = resources[i].ID
	}
	return ids
}
