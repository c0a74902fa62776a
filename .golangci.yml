version: "2"
linters:
  default: none
  enable:
    - bidichk
    - bodyclose
    - contextcheck
    - copyloopvar
    - depguard
    - errcheck
    - errorlint
    - exptostd
    - funlen
    - gocritic
    - gocyclo
    - godox
    - govet
    - ineffassign
    - intrange
    - misspell
    - modernize
    - nilerr
    - noctx
    - nolintlint
    - perfsprint
    - prealloc
    - predeclared
    - revive
    - sqlclosecheck
    - staticcheck
    - testifylint
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - usetesting
    - wastedassign
    - whitespace
  settings:
    funlen:
      lines: 70
      statements: 45
      ignore-comments: true
    gocyclo:
      min-complexity: 16
    lll: # for new and changed lines only: see .ci/run
      line-length: 120
    modernize:
      disable: [embedlit] # a literal may name an embedded type: that shows where its fields come from
    nolintlint:
      require-explanation: true
      require-specific: true
    # Imports run one way: main -> ui -> actions -> collector -> model -> internal. See docs/dev/architecture.md.
    depguard:
      rules:
        internal:
          list-mode: lax
          files: ["${config-path}/internal/**", "!${config-path}/internal/demo/**", "!${config-path}/internal/testkit/**", "!${config-path}/internal/labtest/**", "${config-path}/themes/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/model, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/collector, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/actions, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/ui, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/internal/demo, desc: only ui/cli runs the simulator }
        model:
          list-mode: lax
          files: ["${config-path}/model/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/collector, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/actions, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/ui, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/themes, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/internal/demo, desc: only ui/cli runs the simulator }
            - { pkg: os, desc: model does no I/O }
            - { pkg: net/http, desc: model does no I/O }
            - { pkg: database/sql, desc: model does no I/O }
            - { pkg: github.com/galeratop/galeratop/internal/statefile, desc: model does no I/O }
        collector:
          list-mode: lax
          files: ["${config-path}/collector/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/actions, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/ui, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/themes, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/internal/demo, desc: only ui/cli runs the simulator }
        actions:
          list-mode: lax
          files: ["${config-path}/actions/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/themes, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/internal/demo, desc: only ui/cli runs the simulator }
        ui:
          list-mode: lax
          files: ["${config-path}/ui/**", "!${config-path}/ui/cli/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/internal/demo, desc: only ui/cli runs the simulator }
        # Inside model: diagnosis -> judge -> the packages that derive facts.
        below-diagnosis:
          list-mode: lax
          files: ["${config-path}/model/**", "!${config-path}/model/diagnosis/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/model/diagnosis, desc: the rules build on all the rest }
        below-judge:
          list-mode: lax
          files: ["${config-path}/model/*.go", "${config-path}/model/galera/**", "${config-path}/model/stall/**", "${config-path}/model/threads/**", "${config-path}/model/settings/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/model/judge, desc: it derives facts and judges nothing }
        test-kit:
          list-mode: lax
          files: ["!${config-path}/internal/testkit/**", "!${config-path}/internal/labtest/**", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/internal/testkit, desc: it is for tests }
            - { pkg: github.com/galeratop/galeratop/internal/labtest, desc: it is for tests }
        simulator:
          list-mode: lax
          files: ["${config-path}/internal/demo/*/**", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/demo/
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/model$
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: a simulator that shares code with what asks it proves nothing }
  exclusions:
    rules:
      - path: _test\.go
        linters: [funlen, gocyclo, noctx, prealloc]
formatters:
  enable: [gofumpt]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
