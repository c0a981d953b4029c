name: IBM MQ
on:
  workflow_dispatch:
    inputs:
      licence:
        description: Type accept if you accept the licence of IBM's developer image, and it allows this run. See examples/docker/README.md.
        type: string
        required: true
permissions:
  contents: read
jobs:
  trial:
    runs-on: ubuntu-24.04
    timeout-minutes: 270
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: examples/docker/trial.sh
        timeout-minutes: 260 # above the sum of the limits in the script, so that it always saves the logs
        env:
          LICENSE: ${{ inputs.licence }}
      - name: Show the results
        if: always()
        run: cat examples/docker/report/results.md >>"$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ibm-mq-report
          path: examples/docker/report/
