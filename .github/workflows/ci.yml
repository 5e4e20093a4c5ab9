name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The system tests build older releases from the history.
          persist-credentials: false

      - name: Run the static checks and the default and system tiers
        run: sudo --set-home --preserve-env=CI,JAVA_HOME .ci/run

      - name: Make the test logs readable
        if: failure()
        run: sudo chown --recursive "$USER" .

      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-logs
          path: |
            **/target/*-reports/
            agent/target/it/**/*.log
            agent/target/it/**/*.txt
