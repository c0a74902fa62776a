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
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged # network namespaces, and a root directory with MariaDB 11.8
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates gcc libc6-dev
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run
      - run: .ci/long
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
