package balancer

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/galeratop/galeratop/model"
)

func newHAProxy(s *Settings) Client {
	if strings.Contains(s.Address, "://") {
		return statsPage{newWeb(s)}
	}
	known := make(chan map[sessionKey]clientSession, 1)
	known <- nil
	return &runtimeSocket{settings: s, turn: make(chan struct{}, 1), known: known}
}

// haproxyStep is one command of the runtime socket, and the action of the stats page that does the same; "" if it has none.
type haproxyStep struct{ command, action string }

func haproxySteps(change Change, b *model.Backend) []haproxyStep {
	server := b.Pool + "/" + b.Name
	switch change {
	case Drain:
		steps := []haproxyStep{{"set server " + server + " state drain", "drain"}}
		if b.Sticky { // a drained server goes on getting the clients that stick to it
			steps = append(steps, haproxyStep{command: "clear table " + b.Pool})
		}
		return steps
	case Cut:
		return []haproxyStep{{"set server " + server + " state maint", "maint"}, {"shutdown sessions server " + server, "shutdown"}}
	}
	steps := []haproxyStep{{"set server " + server + " state ready", "ready"}}
	if b.Weightless {
		steps = append(steps, haproxyStep{command: "set server " + server + " weight 100%"})
	}
	return steps
}

func haproxyCommands(change Change, backends []model.Backend) []string {
	var commands []string
	for i := range backends {
		for _, step := range haproxySteps(change, &backends[i]) {
			commands = append(commands, step.command)
		}
	}
	return commands
}

// isHAProxyName reports whether HAProxy allows the name. Such a name cannot end a command or add an argument.
func isHAProxyName(name string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:-"
	return name != "" && len(name) <= maxName && strings.Trim(name, allowed) == ""
}

func checkHAProxyNames(backends []model.Backend) error {
	for _, b := range backends {
		if !isHAProxyName(b.Pool) || !isHAProxyName(b.Name) {
			return refusal(fmt.Sprintf("%q is not a name of HAProxy's", b.Pool+"/"+b.Name))
		}
	}
	return nil
}

// statsPage is an HAProxy that is reached through its stats page. That tells neither clients nor stick tables.
type statsPage struct{ *web }

func (p statsPage) Settings() *Settings                            { return p.settings }
func (p statsPage) Close()                                         { p.close() }
func (statsPage) ClientOf(context.Context, string) (string, error) { return "", nil }

func (p statsPage) Read(ctx context.Context) (Reading, error) {
	answer, err := p.request(ctx, http.MethodGet, ";csv", nil)
	if err != nil {
		return Reading{}, err
	}
	if answer.status != http.StatusOK {
		return Reading{}, refusal(fmt.Sprintf("it answers with status %d: the address must end in its stats uri", answer.status))
	}
	pools, err := parseStats(string(answer.body), p.settings)
	return Reading{Backends: backendsOf(pools), Found: model.AtBalancer{Queues: queuesOf(pools)}}, err
}

func (p statsPage) Apply(ctx context.Context, change Change, backends []model.Backend) error {
	if err := checkHAProxyNames(backends); err != nil {
		return err
	}
	for i := range backends {
		for _, step := range haproxySteps(change, &backends[i]) {
			if err := p.post(ctx, &backends[i], step); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p statsPage) post(ctx context.Context, b *model.Backend, step haproxyStep) error {
	if step.action == "" {
		return refusal("the stats page cannot " + step.command + ": use the runtime socket")
	}
	answer, err := p.request(ctx, http.MethodPost, "", url.Values{"b": {b.Pool}, "s": {b.Name}, "action": {step.action}})
	if err != nil {
		return err
	}
	_, result, _ := strings.Cut(answer.location, ";st=")
	switch result, _, _ = strings.Cut(result, ";"); result {
	case "DONE", "NONE": // NONE: it was so already
		return nil
	case "DENY":
		return &Error{Kind: model.FailAccess, Text: "the stats page may only be read: add \"stats admin if TRUE\" to it"}
	}
	return refusal(fmt.Sprintf("%s failed: status %d %s", step.command, answer.status, result))
}
