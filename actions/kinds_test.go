package actions_test

import (
	"testing"

	// Each kind of action makes itself known; the tests of the engine need them all.
	_ "github.com/galeratop/galeratop/actions/kill"
	_ "github.com/galeratop/galeratop/actions/nodes"
	_ "github.com/galeratop/galeratop/actions/service"
	_ "github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

func TestMain(m *testing.M) { actiontest.Main(m) }
