name: Nightly tier

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        part: [analysis, unit, cluster, groups, transactions, takeover, differential, upstream, attack, release, docs, mutation, other]
    # --init reaps the nodes that tests kill. The full-disk tests mount a tmpfs, which needs --privileged.
    container:
      image: debian:12
      options: --init --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils procps curl libatomic1 postgresql prometheus
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests build the last release.
      - uses: ./.github/actions/tools
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml', 'multi-jvm-tests/external/*.xml') }}
          restore-keys: maven-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part == 'release'
        uses: azure/setup-helm@v4
      - run: .ci/nightly ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-logs-${{ matrix.part }}
          path: |
            target/test-logs
            target/mutation
