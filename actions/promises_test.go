package actions_test

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	_ "github.com/galeratop/galeratop/actions/kill"
	_ "github.com/galeratop/galeratop/actions/nodes"
	_ "github.com/galeratop/galeratop/actions/service"
	_ "github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/testkit/promise"
)

func TestPromisedActions(t *testing.T) {
	promise.Keep(t, "../testdata/promises/actions.txt", actions.RegisteredIDs())
}
