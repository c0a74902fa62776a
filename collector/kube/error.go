package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Kind is what went wrong.
type Kind string

// The kinds of errors.
const (
	Misconfigured Kind = "misconfigured" // no kubectl, no such context, or nothing of that name
	Login         Kind = "login"
	Forbidden     Kind = "forbidden"
	Unreachable   Kind = "unreachable"
	Interrupted   Kind = "interrupted" // by galeratop
	Failed        Kind = "failed"
)

// Error is a failure of kubectl or of the API server, in one line.
type Error struct {
	Kind Kind
	Text string
}

func (e *Error) Error() string { return e.Text }

// KindOf returns the kind of an error of this package, or "".
func KindOf(err error) Kind {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Kind
	}
	return ""
}

// explain makes one line of what kubectl printed when it failed.
func (k *kubectl) explain(stderr string, exit error) *Error {
	said := cmp.Or(lastLine(stderr), exit.Error())
	has := func(signs ...string) bool {
		return slices.ContainsFunc(signs, func(sign string) bool { return strings.Contains(stderr, sign) })
	}
	if _, refusal, ok := strings.Cut(said, " cannot "); ok && has("forbidden") {
		verb, rest, _ := strings.Cut(refusal, ` resource "`)
		resource, _, _ := strings.Cut(rest, `"`)
		return k.forbidden(verb, resource)
	}
	switch {
	case has("context was not found", "no context exists") || has(`context "`) && has("does not exist"):
		return &Error{Misconfigured, fmt.Sprintf("kubectl has no context %q: kubectl config get-contexts lists them", k.context)}
	case has("getting credentials", "exec plugin", "must be logged in", "Unauthorized", "provide credentials"):
		return &Error{Login, "the login to " + k.server() + " has expired or failed; renew it, and try with kubectl get pods: " + said}
	case has("Unable to connect to the server", "The connection to the server"):
		return &Error{Unreachable, k.server() + " cannot be reached: " + said}
	}
	return &Error{Failed, "kubectl: " + said}
}

func (k *kubectl) forbidden(verb, resource string) *Error {
	return &Error{Forbidden, fmt.Sprintf("Kubernetes does not allow you to %s %s in the namespace %s", verb, resource, k.namespace)}
}

// silent is the error of a kubectl that had to be ended. A login plugin that waits for its user has often said so.
func (k *kubectl) silent(why error, stderr string) *Error {
	if errors.Is(why, context.Canceled) {
		return &Error{Interrupted, "kubectl was interrupted"}
	}
	text := k.server() + " does not answer in time, or its login waits for you: try kubectl get pods"
	if said := lastLine(stderr); said != "" {
		text += " (" + said + ")"
	}
	return &Error{Unreachable, text}
}

func (k *kubectl) server() string {
	if k.context == "" {
		return "Kubernetes"
	}
	return "Kubernetes (context " + model.Printable(k.context, 200) + ")"
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	line := text[strings.LastIndexByte(text, '\n')+1:]
	return model.Printable(strings.TrimPrefix(line, "error: "), 400)
}
