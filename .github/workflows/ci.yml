# The same scripts as on your own machine, on Debian, whose packages have the MariaDB and the Galera that the tests start.
name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    uses: ./.github/workflows/run.yml
  parts:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "names=$(.ci/long --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"
  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 45 # most parts take less than 25
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates gcc libc6-dev
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.part == 'kubernetes' || startsWith(matrix.part, 'mysql-')
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/long "$PART"
        env:
          PART: ${{ matrix.part }}
          # These need programs that are in no registry.
          GALERATOP_EXCUSED: >-
            operator monitors drill-proxysql drill-maxscale
            TestInPodmanTheOfficialEntrypointIsRecoveredAndRolled TestInPodmanBitnamisEntrypointIsRecoveredAndRolled
