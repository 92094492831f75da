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
      image: debian:12-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
      options: --init --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils procps curl libatomic1
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: ./.github/actions/tools
      - uses: actions/cache@9255dc7a253b0ccc959486e2bca901246202afeb # v5.0.1
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml', 'multi-jvm-tests/external/*.xml') }}
          restore-keys: maven-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@330a01c490aca151604b8cf639adc76d48f6c5d4 # v5.0.0
        with:
          name: test-logs
          path: target/test-logs
