# The commands that one needs. CONTRIBUTING.md has the others.
.PHONY: build release demo test lab ci

build: ## one static binary
	packaging/build galeratop

release: ## archives, packages and checksums in dist/; TARGETS and FORMATS restrict them, see docs/reference/connecting.md
	packaging/release

demo: ## a simulated split brain
	go run . demo --scenario split-brain

test: ## nothing but Go is needed
	go test ./...

lab: ## the tests on real servers, which have to be installed
	go run ./internal/testkit/tier/run Quick Gate

ci: ## all that has to pass before a change lands
	.ci/run
