# shellcheck shell=bash
# Shared by the scripts of the pre-merge and nightly tiers. They source it, and then call `step` for each command.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit

passed=0 failed=0 skipped=0
timings=()
step_start=target/ci-step-start

# Installs Debian packages for the tests that use other programs. Such a test is skipped if its program is missing.
install_packages() {
  dpkg -s "$@" > /dev/null 2>&1 && return
  local install=(env DEBIAN_FRONTEND=noninteractive timeout 600 apt-get install -y -qq --no-install-recommends "$@")
  if command -v apt-get > /dev/null && [ "$(id -u)" = 0 ]; then
    echo "Installing $*"
    { "${install[@]}" || { timeout 120 apt-get update -qq && "${install[@]}"; }; } > /dev/null 2>&1 && return
  fi
  echo "Could not install $* (this needs root and apt-get). Tests that need a missing program are skipped."
}

# install_program PROGRAM PACKAGE [OPTION...]: for what Debian 12 lacks, or has only in an old version.
install_program() {
  PATH=$PATH:$PWD/target/$1/bin
  command -v "$1" > /dev/null || micromamba create -q -y -p "$PWD/target/$1" -c conda-forge "${@:2}" ||
    echo "Could not install $1 (this needs micromamba). The tests that need it are skipped."
}

# Sums one attribute over the reports that Surefire and Failsafe wrote in the current step.
sum() {
  find target/{surefire,failsafe}-reports -name 'TEST-*.xml' -newer "$step_start" -exec cat {} + 2> /dev/null |
    grep -o '<testsuite [^>]*>' | grep -o " $1=\"[0-9]*\"" | tr -dc '0-9\n' | awk '{ n += $1 } END { print n + 0 }'
}

# step NAME COMMAND... runs a command and counts its tests. Returns the command's exit code.
step() {
  local name=$1 started=$SECONDS result bad
  shift
  mkdir -p target && touch "$step_start"
  echo "=== $name: $*"
  "$@"
  result=$?
  bad=$(($(sum failures) + $(sum errors)))
  passed=$((passed + $(sum tests) - bad - $(sum skipped)))
  skipped=$((skipped + $(sum skipped)))
  # A compilation error or a crashed JVM fails a step without a failed test.
  [ "$result" -ne 0 ] && [ "$bad" -eq 0 ] && bad=1
  failed=$((failed + bad))
  timings+=("$(printf '%-6s %3d:%02d  %s' "$([ "$bad" -eq 0 ] && echo ok || echo FAILED)" $(((SECONDS - started) / 60)) $(((SECONDS - started) % 60)) "$name")")
  return "$result"
}

# Prints the time of each step and the totals, and exits with 0 if nothing failed.
finish() {
  printf '%s\n' "${timings[@]}"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0))
}
