name: Pre-merge tier

on:
  pull_request:
  merge_group:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  pre-merge:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # Debian has Chromium as an ordinary package. --init reaps the nodes that tests kill. One test mounts a tmpfs, which needs --privileged.
    container:
      image: debian:12
      options: --init --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils procps curl libatomic1
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml', 'multi-jvm-tests/external/*.xml') }}
          restore-keys: maven-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-logs
          path: target/test-logs
