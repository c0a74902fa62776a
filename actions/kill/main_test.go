package kill

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

func TestMain(m *testing.M) { actiontest.Main(m) }
