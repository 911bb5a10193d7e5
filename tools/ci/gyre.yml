# Replays seeds/, and sweeps the test `default` of gyre.toml. OWNER/gyre is the repository that you got gyre from.
name: gyre
on: [push, pull_request]
permissions: {contents: read}
jobs:
  sweep:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: OWNER/gyre/tools/ci@v0.1.0
        with: {time-budget: 300}
