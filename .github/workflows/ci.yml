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
      - uses: actions/checkout@v7
      - id: list
        env:
          # These need programs that neither Debian nor conda-forge has. They get no job, which would show as passed.
          NOT_RUN: mariadb-11.4|mariadb-12.3|operator|proxysql|maxscale|images|pxc|drill-proxysql|drill-maxscale|overloads-proxysql
        run: |
          echo "::warning title=Not run::$NOT_RUN"
          all=$(.ci/long --list | sed 's/^/long /'; .ci/rounds --list | sed 's/^/rounds 15 /')
          echo "names=$(grep -vE " ($NOT_RUN)\$" <<<"$all" | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"
  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
      options: --privileged --cgroupns=host
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates gcc libc6-dev bzip2
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: actions/setup-node@v7
        if: matrix.part == 'long page'
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.part == 'long gate' || matrix.part == 'long nightly' || contains(matrix.part, 'mysql-')
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/${{ matrix.part }}
