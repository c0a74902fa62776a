package serve

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/serve/exporter"
)

// answer is the reply to one question, ready in both protocols.
type answer struct {
	status int
	reason string
	http   []byte
	head   int // length of http without the body
	// agent only ever says up or down. Ready would undo a person's drain, and a weight the one that a person has set.
	agent []byte
}

// noOpinion leaves a server as it is in HAProxy's agent protocol.
const noOpinion = "\n"

func answerOf(status int, reason string) *answer { return tagged(status, reason, balancer.ServeTag) }

// tagged ends what HAProxy keeps of an answer with a tag, by which a console that reads HAProxy knows who has answered.
func tagged(status int, reason, tag string) *answer {
	shown := reason + " " + tag
	a := withBody(status, shown, "text/plain; charset=utf-8", []byte(reason+"\n"))
	a.reason = reason
	switch status {
	case http.StatusOK:
		a.agent = []byte("up #" + shown + "\n")
	case http.StatusServiceUnavailable:
		a.agent = []byte("down #" + shown + "\n")
	}
	return a
}

func withBody(status int, reason, contentType string, body []byte) *answer {
	head := fmt.Appendf(nil, "HTTP/1.1 %d %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n", status, reason, contentType, len(body))
	head = append(head, "Cache-Control: no-store\r\nConnection: close\r\n\r\n"...)
	return &answer{status: status, reason: reason, http: append(head, body...), head: len(head), agent: []byte(noOpinion)}
}

func passOrFail(passes bool, reason string) *answer {
	if passes {
		return answerOf(http.StatusOK, reason)
	}
	return answerOf(http.StatusServiceUnavailable, reason)
}

// table has the answers for one snapshot. It is immutable.
type table struct {
	names   names
	nodes   map[string]*answer // by node ID
	writers map[string]*answer
	// sighted is false if nodes pass on a guess and no Primary Component is in sight. One that is kept out must count as in
	// sight, or a balancer's last resort would send the clients there.
	sighted bool
	metrics func() *answer
}

func tableOf(s *model.Snapshot, known names, r *round) *table {
	t := &table{names: known, nodes: map[string]*answer{}, writers: map[string]*answer{}}
	for _, n := range r.nodes {
		reason := reasonOf(n)
		t.nodes[n.ID] = passOrFail(n.passes, reason)
		switch {
		case n == r.chosen:
			t.writers[n.ID] = passOrFail(true, "the writer")
		case n.passes:
			t.writers[n.ID] = tagged(http.StatusServiceUnavailable, model.NotTheWriter, balancer.SpareTag)
		default:
			t.writers[n.ID] = t.nodes[n.ID]
		}
	}
	guessed := slices.ContainsFunc(r.nodes, func(n *node) bool { return n.passes && n.state.Rank >= judge.Unseen })
	t.sighted = len(r.nodes) > 0 && (!guessed || r.ruling.SeesPrimary())
	t.metrics = sync.OnceValue(func() *answer {
		var text bytes.Buffer
		_ = exporter.Write(&text, s, r.firing, r.now) // a buffer takes everything
		return withBody(http.StatusOK, "OK", exporter.ContentType, text.Bytes())
	})
	return t
}

// reasonOf names only the kind of a failure, since the server's words may include the account.
func reasonOf(n *node) string {
	reason := n.state.String()
	if !n.seen && n.state.Rank != judge.Good && n.Failure != nil {
		reason += " (" + string(n.Failure.Kind) + ")"
	}
	if n.passes && n.state.Rank != judge.Good {
		reason += "; passed because no node is better"
	}
	return reason
}

// find answers a path. unknown is the name in it, if no node has that.
func (t *table) find(path string) (a *answer, unknown string) {
	kind, name, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	id := t.names.find(name)
	switch {
	case path == "/metrics":
		return t.metrics(), ""
	case path == "/health" && t.sighted:
		return passOrFail(true, "galeratop sees the cluster"), ""
	case path == "/health":
		return passOrFail(false, "galeratop sees no Primary Component, and guesses"), ""
	case name == "" || (kind != "node" && kind != "writer"):
		return answerOf(http.StatusNotFound, "ask for /node/NAME, /writer/NAME, /health or /metrics"), ""
	case id == "":
		return t.unknownName(kind == "writer"), name
	case kind == "writer":
		return t.writers[id], ""
	}
	return t.nodes[id], ""
}

func (t *table) unknownName(writer bool) *answer {
	if !t.sighted && !writer { // it is the servers that tell their names
		return passOrFail(true, "unknown name; passed because galeratop does not see the cluster")
	}
	a := answerOf(http.StatusNotFound, "no single node has this name or address")
	if t.sighted && writer {
		a.agent = []byte("down #" + a.reason + "\n")
	}
	return a
}

func (a *answer) passes() bool { return a != nil && a.status == http.StatusOK }
