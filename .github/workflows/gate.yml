name: Gate
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the gate compares with the released commits
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26" # go.mod names the first release, which lacks the security fixes
          check-latest: true
      - run: .ci/run
  advisories: # apart from the gate, because its answer changes without a commit
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          check-latest: true
      - run: make advisories
