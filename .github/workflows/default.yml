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
    name: JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B verify ${{ inputs.coverage && '-Pcoverage' || '' }}
      - if: inputs.coverage
        uses: actions/upload-artifact@v5
        with:
          name: coverage-jdk-${{ matrix.java }}
          path: target/site/jacoco
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: test-logs-jdk-${{ matrix.java }}
          path: target/test-logs
