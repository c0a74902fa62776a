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
    nolintlint:
      require-explanation: true
      require-specific: true
    # Imports run one way: cli -> ui -> actions -> collector -> apart -> diagnosis -> internal/judge -> galera -> threads -> model.
    depguard:
      rules:
        phrase:
          list-mode: lax
          files: ["**/phrase/*.go", "**/gtid/*.go", "**/internal/hostport/*.go", "**/internal/sqlscan/*.go", "**/internal/server/quote/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: words know nothing of databases }
        model:
          list-mode: lax
          files: ["**/model/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/hostport
            - github.com/galeratop/galeratop/internal/server/sockets
            - github.com/galeratop/galeratop/internal/clue$
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: model imports none of ours that knows more than text }
            - { pkg: net$, desc: model does no I/O }
            - { pkg: net/http, desc: model does no I/O }
            - { pkg: os, desc: model does no I/O }
            - { pkg: database/sql, desc: model does no I/O }
        shared:
          list-mode: lax
          files: ["**/internal/lists/*.go", "**/internal/lookup/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: the lowest layers import it }
            - { pkg: os, desc: it does no I/O }
        derived:
          list-mode: lax
          files: ["**/threads/*.go", "**/settings/*.go", "**/sqltext/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/clue/job
            - github.com/galeratop/galeratop/internal/hostport
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/internal/lookup
            - github.com/galeratop/galeratop/internal/sqlscan
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
            - github.com/galeratop/galeratop/sqltext
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: it looks at the model and nothing else }
            - { pkg: os, desc: the collector reads servers }
        galera:
          list-mode: lax
          files: ["**/galera/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/hostport
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/internal/lookup
            - github.com/galeratop/galeratop/galera/internal/
            - github.com/galeratop/galeratop/internal/stall
            - github.com/galeratop/galeratop/gtid
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
            - github.com/galeratop/galeratop/settings
            - github.com/galeratop/galeratop/threads
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: it derives and does not judge }
            - { pkg: os, desc: the collector reads servers }
        judge:
          list-mode: lax
          files: ["**/internal/judge/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/clue$
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/internal/lookup
            - github.com/galeratop/galeratop/galera
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: all who decide stand above it }
            - { pkg: os, desc: it is a function of snapshots }
            - { pkg: net, desc: it is a function of snapshots }
        diagnosis:
          list-mode: lax
          files: ["**/diagnosis/**.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/internal/lookup
            - github.com/galeratop/galeratop/diagnosis/
            - github.com/galeratop/galeratop/galera
            - github.com/galeratop/galeratop/gtid
            - github.com/galeratop/galeratop/internal/around/backup$
            - github.com/galeratop/galeratop/internal/clue$
            - github.com/galeratop/galeratop/internal/clue/culprit
            - github.com/galeratop/galeratop/internal/clue/headroom
            - github.com/galeratop/galeratop/internal/clue/job
            - github.com/galeratop/galeratop/internal/clue/progress
            - github.com/galeratop/galeratop/internal/logs/errorlog/repair
            - github.com/galeratop/galeratop/internal/logs/sqlerrors/plugin
            - github.com/galeratop/galeratop/internal/server/access
            - github.com/galeratop/galeratop/internal/server/dialect
            - github.com/galeratop/galeratop/internal/judge
            - github.com/galeratop/galeratop/internal/stall
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
            - github.com/galeratop/galeratop/settings
            - github.com/galeratop/galeratop/sqltext
            - github.com/galeratop/galeratop/threads
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: rules are functions of snapshots }
            - { pkg: os, desc: the collector reads servers }
            - { pkg: database/sql, desc: the collector reads servers }
        rules:
          list-mode: lax
          files: ["**/diagnosis/*/*.go", "!**/diagnosis/rule/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/diagnosis/group # by load
            - github.com/galeratop/galeratop/diagnosis/internal
            - github.com/galeratop/galeratop/diagnosis/rule
          deny:
            - { pkg: github.com/galeratop/galeratop/diagnosis, desc: subjects stand side by side }
        rule:
          list-mode: lax
          files: ["**/diagnosis/rule/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/diagnosis/internal
          deny:
            - { pkg: github.com/galeratop/galeratop/diagnosis, desc: rules are written in it }
        views:
          list-mode: lax
          files: ["**/metrics/*.go", "**/topsql/*.go", "**/terms/*.go", "**/privacy/*.go", "**/clue/activity/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/clue$
            - github.com/galeratop/galeratop/internal/clue/activity
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
            - github.com/galeratop/galeratop/sqltext
            - github.com/galeratop/galeratop/threads
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: it looks at snapshots and nothing else }
        apart:
          list-mode: lax
          files: ["**/apart/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/collector, desc: the collector feeds it }
            - { pkg: github.com/galeratop/galeratop/actions, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/ui, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: database/sql, desc: the caller reads servers and hosts }
            - { pkg: os/exec, desc: the caller reads servers and hosts }
        collector:
          list-mode: lax
          files: ["**/collector/**.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui, desc: the collector knows no screen }
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/demo, desc: the collector knows no simulator }
            - { pkg: github.com/galeratop/galeratop/config, desc: the caller passes what the collector needs }
        verify:
          list-mode: lax
          files: ["**/verify/**.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui, desc: it knows no screen }
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/actions, desc: it changes nothing }
            - { pkg: github.com/galeratop/galeratop/demo, desc: it knows no simulator }
            - { pkg: github.com/galeratop/galeratop/config, desc: the caller passes what it needs }
        actions:
          list-mode: lax
          files: ["**/actions/**.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui, desc: actions know no screen }
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/demo, desc: actions know no simulator }
            - { pkg: github.com/galeratop/galeratop/config, desc: the caller passes what actions need }
            - { pkg: github.com/galeratop/galeratop/record, desc: a recording cannot be acted on }
        bundle:
          list-mode: lax
          files: ["**/bundle/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui, desc: it knows no screen }
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/demo, desc: it knows no simulator }
            - { pkg: github.com/galeratop/galeratop/config, desc: the caller passes what it needs }
        kinds:
          list-mode: lax
          files: ["**/actions/kill/*.go", "**/actions/nodes/*.go", "**/actions/variables/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/actions/host, desc: statements only; what needs the host is in service }
        ui:
          list-mode: lax
          files: ["**/ui/**.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/cli, desc: imports run one way }
            - { pkg: github.com/galeratop/galeratop/demo, desc: the screen knows no simulator }
            - { pkg: github.com/galeratop/galeratop/config, desc: the caller passes what the screen needs }
            - { pkg: database/sql, desc: no I/O in the screen }
            - { pkg: github.com/go-sql-driver/mysql, desc: no I/O in the screen }
        drawing:
          list-mode: lax
          files: ["**/ui/draw/*.go", "**/ui/table/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/sqlscan
            - github.com/galeratop/galeratop/model
            - github.com/galeratop/galeratop/phrase
            - github.com/galeratop/galeratop/terms
            - github.com/galeratop/galeratop/themes
            - github.com/galeratop/galeratop/threads
            - github.com/galeratop/galeratop/ui/draw
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: it draws and knows no clusters }
        console:
          list-mode: lax
          files: ["**/ui/console/*.go", "!$test"]
          deny:
            - { pkg: github.com/galeratop/galeratop/ui/dialogs, desc: dialogs build on the console }
            - { pkg: github.com/galeratop/galeratop/ui/panes, desc: panes build on the console }
            - { pkg: github.com/galeratop/galeratop/ui/procedures, desc: procedures build on the console }
            - { pkg: github.com/galeratop/galeratop/ui/statements, desc: panes build on the console }
        simulated:
          list-mode: lax
          files: ["**/demo/group/*.go", "**/demo/protocol/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/internal/lists
            - github.com/galeratop/galeratop/demo/protocol
            - github.com/galeratop/galeratop/model
          deny:
            - { pkg: github.com/galeratop/galeratop, desc: the simulated group stands below all that speaks for it }
        answering:
          list-mode: lax
          files: ["**/demo/answer/*.go", "**/demo/shell/*.go", "**/demo/haproxy/*.go", "!$test"]
          allow:
            - github.com/galeratop/galeratop/demo/group
            - github.com/galeratop/galeratop/demo/protocol
            - github.com/galeratop/galeratop/model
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
