# Looks up the libraries of the release archives in the OSV database. Any known advisory fails it.
name: Advisories

on:
  schedule:
    - cron: '47 1 * * *'
  pull_request:
    paths: [pom.xml]
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: ./.github/actions/tools
      - run: mvn -B cyclonedx:makeBom
      - uses: google/osv-scanner-action/osv-scanner-action@9a498708959aeaef5ef730655706c5a1df1edbc2 # v2.3.8
        with:
          scan-args: --lockfile=target/bom.json
