package host

import (
	"cmp"
	"encoding/xml"
	"strings"

	"github.com/galeratop/galeratop/model"
)

const nameLimit = 128

// parsePacemaker reads the output of crm_mon --inactive as XML, of Pacemaker 1.1 or later. ok is false unless it lists
// the resources completely. Damage after that list, as in the texts of failed operations, only ends the reading.
func parsePacemaker(text string) (s PacemakerStatus, ok bool) {
	decoder := xml.NewDecoder(strings.NewReader(document(text)))
	decoder.Strict = false // Pacemaker 1.1 does not escape all values
	p := parser{PacemakerStatus: PacemakerStatus{attributes: map[attribute]string{}}}
	for {
		// Token would make up the end tags that a damaged list lacks.
		token, err := decoder.RawToken()
		if err != nil {
			break
		}
		switch t := token.(type) {
		case xml.StartElement:
			p.start(element(t))
		case xml.EndElement:
			p.end(t.Name)
		}
	}
	if !p.listed {
		return PacemakerStatus{}, false
	}
	return p.PacemakerStatus, true
}

// document drops what a login printed before the XML, and replaces the bytes that XML forbids.
func document(text string) string {
	for _, root := range []string{"<pacemaker-result", "<crm_mon"} {
		if at := strings.Index(text, root); at >= 0 {
			text = text[at:]
			break
		}
	}
	return strings.Map(func(r rune) rune { return max(r, ' ') }, text)
}

// parser collects a Status from the elements in their order.
type parser struct {
	PacemakerStatus
	bundle string // the one that is open
	node   string // the last one named
	listed bool   // the list of resources has ended
}

func (p *parser) start(e element) {
	switch e.Name.Local {
	case "cluster_options":
		p.maintenance = e.is("maintenance-mode")
	case "node":
		p.node = e.value("name")
		if e.is("maintenance") {
			p.parked = append(p.parked, p.node)
		}
	case "bundle":
		p.bundle = e.value("id")
	case "resource":
		if !p.listed {
			p.resources = append(p.resources, e.resource(p.bundle))
		}
	case "attribute":
		p.attributes[attribute{p.node, e.value("name")}] = e.value("value")
	}
}

func (p *parser) end(name xml.Name) {
	switch name {
	case xml.Name{Local: "bundle"}:
		p.bundle = ""
	case xml.Name{Local: "resources"}:
		p.listed = true
	}
}

type element xml.StartElement

func (e element) value(name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return model.Printable(a.Value, nameLimit)
		}
	}
	return ""
}

func (e element) is(name string) bool { return e.value(name) == "true" }

func (e element) resource(bundle string) resource {
	name, _, _ := strings.Cut(e.value("id"), ":") // instances of a unique clone are numbered
	// A failed stop also makes a resource unmanaged, until its node is fenced. An operation that has begun
	// runs to its end.
	busy := e.value("pending") != "" && e.value("pending") != "Monitoring"
	return resource{
		name: cmp.Or(bundle, name), primitive: name, agent: e.value("resource_agent"),
		leftAlone: e.value("managed") == "false" && !e.is("blocked") && !busy,
	}
}
