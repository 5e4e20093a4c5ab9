name: Release tests

# A scheduled run has the release gate and the weekly tier. Any other run has only the gate.
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - id: list
        env:
          TIERS: ${{ github.event_name == 'schedule' && 'release|weekly' || 'release' }}
        run: echo "names=$(packaging/verify --parts | grep -E "^($TIERS) " | jq --raw-input --null-input --compact-output '[inputs]')" >>"$GITHUB_OUTPUT"

  test:
    needs: parts
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build older releases from the history.
          persist-credentials: false

      - name: Install micromamba, which downloads Kubernetes, the other JDKs and the real programs
        run: |
          "$CONDA/bin/conda" create --yes --quiet --prefix "$RUNNER_TEMP/mamba" --channel conda-forge --override-channels micromamba
          sudo ln --symbolic "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/

      - name: Run the part
        env:
          PART: ${{ matrix.part }}
        run: sudo --set-home --preserve-env=CI,JAVA_HOME packaging/verify "--${PART% *}" "${PART#* }"

      - name: Make the test logs readable
        if: failure()
        run: sudo chown --recursive "$USER" .

      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-logs-${{ matrix.part }}
          path: |
            **/target/*-reports/
            agent/target/it/**/*.log
            agent/target/it/**/*.txt
