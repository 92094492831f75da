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
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [analysis, unit, cluster, groups, transactions, takeover, differential, upstream, attack, soak, release, kubernetes, docs, mutation, other]
    # --init reaps the nodes that tests kill. The full-disk tests mount a tmpfs, which needs --privileged.
    container:
      image: debian:12-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
      options: --init --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils procps curl libatomic1 postgresql prometheus
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0 # The compatibility tests build the last release.
      - uses: ./.github/actions/tools
      - uses: actions/cache@9255dc7a253b0ccc959486e2bca901246202afeb # v5.0.1
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml', 'multi-jvm-tests/external/*.xml') }}
          restore-keys: maven-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part == 'release'
        uses: azure/setup-helm@1a275c3b69536ee54be43f2070a358922e12c8d4 # v4.3.1
      - run: .ci/nightly ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@330a01c490aca151604b8cf639adc76d48f6c5d4 # v5.0.0
        with:
          name: test-logs-${{ matrix.part }}
          path: |
            target/test-logs
            target/mutation
