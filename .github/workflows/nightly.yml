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
      - run: apt-get update -qq && apt-get install -y -qq git maven openjdk-17-jdk-headless binutils procps curl postgresql prometheus npm
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests build the last release.
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml', 'multi-jvm-tests/external/*.xml') }}
          restore-keys: maven-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part == 'release'
        uses: azure/setup-helm@v4
      # The release tests use the Java runtime that a release bundles.
      - if: matrix.part == 'release'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/nightly ${{ matrix.part }} ${JAVA_HOME_25_X64:+"-Dritsem.runtime.jdk=$JAVA_HOME_25_X64"}
        env:
          JAVA_HOME: /usr/lib/jvm/java-17-openjdk-amd64
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-logs-${{ matrix.part }}
          path: |
            target/test-logs
            target/mutation
