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
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the gate compares with the released commits
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27" # go.mod names the first release, which lacks the security fixes
          check-latest: true
      - run: sudo update-alternatives --install /usr/bin/cc cc /usr/bin/gcc-14 100 # the runner's default compiler lacks C23
      - run: .ci/run
  advisories: # apart from the gate, because its answer changes without a commit
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: make advisories
