package config

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/promise"
)

func TestPromisedKeys(t *testing.T) {
	promise.Keep(t, "../../testdata/promises/configuration.txt", promise.Fields[fileConfig]("config", "toml"))
}
