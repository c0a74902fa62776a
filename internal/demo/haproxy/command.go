package haproxy

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// Answer runs a line of commands, and ends the output of each with an empty line.
func Answer(w *bytes.Buffer, b *group.Balancer, line string) {
	for command := range strings.SplitSeq(line, ";") {
		run(w, b, strings.Fields(command))
		fmt.Fprintln(w)
	}
}

func run(w *bytes.Buffer, b *group.Balancer, words []string) {
	command := strings.Join(words, " ") + " "
	is := func(prefix string) bool { return strings.HasPrefix(command, prefix+" ") }
	switch {
	case is("show cli level"):
		fmt.Fprintln(w, "admin")
	case is("show stat"):
		stat(w, b)
	case is("show servers state"):
		serversState(w, b)
	case is("show sess"):
		sessions(w, b, strings.Join(words[2:], " "))
	case is("show table"): // it has no stick tables
	case is("set server") && len(words) == 5 && words[3] == "state":
		onServer(w, b, words[2], func(s *group.Server) { setState(w, s, group.Order(words[4])) })
	case is("shutdown sessions server") && len(words) == 4:
		onServer(w, b, words[3], (*group.Server).Cut)
	default:
		fmt.Fprintln(w, "Unknown command, but maybe one of the following ones is a better match:")
	}
}

// onServer finds BACKEND/SERVER.
func onServer(w *bytes.Buffer, b *group.Balancer, path string, do func(*group.Server)) {
	pool, name, _ := strings.Cut(path, "/")
	missing := "No such backend."
	for _, p := range b.Pools {
		if p.Name != pool {
			continue
		}
		missing = "No such server."
		for _, s := range p.Servers {
			if s.Node.Name == name {
				do(s)
				return
			}
		}
	}
	fmt.Fprintln(w, missing)
}

func setState(w *bytes.Buffer, s *group.Server, o group.Order) {
	if o != group.OrderReady && o != group.OrderDrain && o != group.OrderMaint {
		fmt.Fprintln(w, "'set server <srv> state' expects 'ready', 'drain' and 'maint'.")
		return
	}
	s.Obey(o)
}
