# The README's test command, with nothing but a JDK and Maven.
name: Default tier

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      coverage:
        description: Also write a JaCoCo coverage report
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - uses: actions/cache@v5
        with:
          path: ~/.m2/repository
          key: maven-default-${{ hashFiles('pom.xml') }}
      - run: mvn -B verify ${{ inputs.coverage && '-Pcoverage' || '' }}
      - if: inputs.coverage
        uses: actions/upload-artifact@v5
        with:
          name: coverage
          path: target/site/jacoco
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-logs
          path: target/test-logs
